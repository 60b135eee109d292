using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>One or more consecutive rumors of a received message. It lets a single rumor and a batch (a run) take the
/// same code path.</summary>
/// <remarks>The payloads of a <see cref="RumorRun"/> belong to its frame. Use <see cref="Copy"/> to keep
/// them.</remarks>
internal readonly struct RumorSlice
{
    /// <summary>Creates the slice of a single rumor, which must own its payload.</summary>
    public RumorSlice(RumorMessage rumor) => First = rumor;

    public RumorSlice(RumorRun run) => (First, Run) = (run.First, run);

    /// <summary>Gets the first rumor; without its payload if it is part of a <see cref="Run"/>.</summary>
    public RumorMessage First { get; }

    /// <summary>Gets the rumors in the form of a run; null for a single rumor.</summary>
    public RumorRun? Run { get; }

    public ulong Sequence => First.Sequence;

    public int Count => Run?.Count ?? 1;

    public ulong Last => Sequence + (ulong)Count - 1;

    /// <summary>Gets the size of all payloads.</summary>
    public int Bytes => Run is null ? First.Payload.Length : Run.Payloads.Length - (Run.Count * RumorRun.LengthBytes);

    /// <summary>Splits the slice after some rumors; the rest is null if there are no more.</summary>
    public (RumorSlice Start, RumorSlice? After) Split(int count)
    {
        if (count == Count)
        {
            return (this, null);
        }

        (RumorRun start, RumorRun? after) = Run!.Split(count);
        return (new RumorSlice(start), new RumorSlice(after!));
    }

    /// <summary>Returns the same rumors with another header.</summary>
    public RumorSlice With(RumorMessage first) => Run is null ? new RumorSlice(first) : new RumorSlice(Run with { First = first });

    /// <summary>Returns the same rumors in memory that will not be reused.</summary>
    public RumorSlice Copy() => Run is null ? this : new RumorSlice(Run with { Payloads = Run.Payloads.ToArray() });

    /// <summary>Counts the rumors whose payloads differ from the retained ones with the same numbers.</summary>
    public int CountDiffering(in RunPart stored)
    {
        if (Run is null)
        {
            return stored.Payload.Span.SequenceEqual(First.Payload.Span) ? 0 : 1;
        }

        ReadOnlySpan<byte> payloads = Run.Payloads.Span;
        return stored.Compare(ref payloads);
    }
}
