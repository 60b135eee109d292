using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Keeps the distributed tracing contexts that arrive in separate messages just before their rumors, until
/// those rumors arrive.</summary>
internal sealed class AnnouncedTraces(RumorStore store)
{
    /// <summary>A rumor follows its trace at once, so about one trace is pending for each sending member. Beyond the
    /// limit, a rumor only loses its trace.</summary>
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

    /// <summary>Returns the trace context of the first of some consecutive rumors. Of several traces for one rumor, the
    /// earliest counts.</summary>
    /// <param name="origin">Their origin.</param>
    /// <param name="first">The number of the first one.</param>
    /// <param name="count">Their number. It is reduced to the leading rumors that share one trace, or have
    /// none.</param>
    /// <returns>The trace context; null for none.</returns>
    public PublishedTrace? Take(NodeId origin, ulong first, ref int count)
    {
        PublishedTrace? found = null;
        for (int i = _traces.Count - 1; i >= 0; i--)
        {
            RumorTrace trace = _traces[i];
            if (trace.Origin == origin && trace.Sequence <= first && first <= trace.Last)
            {
                found = trace.Trace;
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
