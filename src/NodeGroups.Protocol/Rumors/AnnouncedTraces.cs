using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The traces that have arrived ahead of their rumors.</summary>
internal sealed class AnnouncedTraces(RumorStore store)
{
    /// <summary>A rumor follows its trace at once, so there is about one for each member that is sending. Beyond that, a
    /// rumor only loses its trace.</summary>
    private const int Limit = 64;

    private readonly List<RumorTrace> _traces = [];

    public void Add(RumorTrace trace)
    {
        if (!store.IsMissing(trace.Origin, trace.Last))
        {
            return;
        }

        if (_traces.Count == Limit)
        {
            _traces.RemoveAt(0);
        }

        _traces.Add(trace);
    }

    /// <summary>Takes the trace of the first of some rumors.</summary>
    /// <param name="origin">Their origin.</param>
    /// <param name="first">The number of the first one.</param>
    /// <param name="count">Their number. It is lowered to those that are alike: with one trace, or without any.</param>
    /// <returns>The trace context; null for none.</returns>
    public string? Take(NodeId origin, ulong first, ref int count)
    {
        string? found = null;
        for (int i = _traces.Count - 1; i >= 0; i--)
        {
            RumorTrace trace = _traces[i];
            if (trace.Origin == origin && trace.Sequence <= first && first <= trace.Last)
            {
                found = trace.TraceParent;
                count = Math.Min(count, (int)(trace.Last - first) + 1);
            }
            else if (trace.Origin == origin && trace.Sequence > first && trace.Sequence - first < (ulong)count)
            {
                count = (int)(trace.Sequence - first);
            }
            else if (!store.IsMissing(trace.Origin, trace.Last))
            {
                _traces.RemoveAt(i);
            }
        }

        return found;
    }
}
