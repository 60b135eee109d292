using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Decides whether received rumors are new, known or refused, and records them as known.</summary>
internal sealed class RumorAdmission(
    GossipSettings settings,
    GroupPeers peers,
    RumorStore store,
    GroupRepair repair,
    OriginHolds holds,
    GroupEffects effects,
    NodeCounters counters)
{
    private const int HopLimit = 1_000_000;
    private const ulong GapLimit = 1024;

    /// <summary>The limit before the first rumor of an origin: most of those were published before this node took part,
    /// and come by digests.</summary>
    private const ulong FirstGapLimit = 64;

    /// <summary>Finds or adds the origin of consecutive rumors; null, and counted, if they are refused.</summary>
    public OriginLog? FindOrigin(RumorMessage first, int count, MonotonicTime now)
    {
        ulong last = first.Sequence + (ulong)count - 1;
        if (first.Sequence == 0 || last > (first.Origin == peers.Self ? store.Published : long.MaxValue)
            || first.Origin.IsNone || first.Hops is < 1 or > HopLimit)
        {
            effects.Drop();
            return null;
        }

        OriginLog? log = store.GetOrigin(first.Origin, now);
        counters.RumorsRefused += log is null ? count : 0;
        return log;
    }

    /// <summary>Decides about one rumor.</summary>
    public Verdict Admit(in Arrival arrival, ulong sequence, int payloadBytes)
    {
        if (payloadBytes > settings.PayloadBytesLimit)
        {
            effects.Drop();
            return default;
        }

        OriginLog log = arrival.Log;
        log.StartAt(sequence);
        TimeSpan age = arrival.Waited + repair.Missing.AgeOf(log.Origin, sequence);
        bool isRepair = repair.Missing.Complete(log.Origin, sequence, arrival.From, arrival.Now);
        ulong top = log.Window.Top;
        switch (log.Window.Mark(sequence, out ulong lost))
        {
            case WindowMark.Known:
                counters.RumorsRedundant++;
                return new Verdict(IsNew: false, IsKnown: true, isRepair);
            case WindowMark.TooFar:
                effects.Drop();
                repair.CompareSoon(arrival.Now);
                return default;
        }

        effects.Lose(lost);
        if (isRepair)
        {
            effects.CountRepaired();
        }

        holds.OnRumor(log, arrival.Now);
        RecordGap(log, top, sequence, arrival.From, arrival.Now);
        return new Verdict(IsNew: true, IsKnown: false, isRepair, age);
    }

    /// <summary>Decides at once about further rumors of a run, as far as nothing is special about them: nobody waits
    /// for them, and they are the next ones of their origin or have long been known.</summary>
    /// <param name="arrival">The run.</param>
    /// <param name="verdict">The verdict on the rumor before.</param>
    /// <param name="sequence">The number of the first rumor.</param>
    /// <param name="most">The number of rumors.</param>
    /// <returns>The number of rumors that get the same verdict; may be 0.</returns>
    public int AdmitAlike(in Arrival arrival, in Verdict verdict, ulong sequence, int most)
    {
        if (verdict.IsRepair || (verdict.IsNew && verdict.Age != arrival.Waited) || verdict == default
            || settings.PayloadBytesLimit < ProtocolLimits.RunPayloadBytes)
        {
            return 0;
        }

        OriginWindow window = arrival.Log.Window;
        int count = repair.Missing.CountAbsent(arrival.Log.Origin, sequence, most);
        if (verdict.IsNew)
        {
            return window.MarkNext(sequence, count);
        }

        count = window.CountKnown(sequence, count);
        counters.RumorsRedundant += count;
        return count;
    }

    /// <summary>Records what lies between the former top and a later rumor: origins count without gaps, so it is on its
    /// way or was missed.</summary>
    private void RecordGap(OriginLog log, ulong top, ulong sequence, NodeId from, MonotonicTime now)
    {
        if (sequence <= top + 1)
        {
            return;
        }

        ulong limit = Math.Min(sequence, top == 0 ? FirstGapLimit : GapLimit);
        ulong first = Math.Max(Math.Max(top, log.Window.Floor) + 1, sequence - limit);
        for (ulong missing = first; missing < sequence; missing++)
        {
            if (!log.Window.Knows(missing))
            {
                repair.Missing.Add(log.Origin, missing, from, now, isHistory: missing <= log.History);
            }
        }
    }

    /// <summary>What the rumors of one message have in common.</summary>
    /// <param name="From">The sender.</param>
    /// <param name="First">The first rumor.</param>
    /// <param name="Log">Their origin.</param>
    /// <param name="Waited">How long the message may have waited in this process.</param>
    /// <param name="Now">The time.</param>
    public readonly record struct Arrival(
        NodeId From, RumorMessage First, OriginLog Log, TimeSpan Waited, MonotonicTime Now)
    {
        public RumorHeader ToHeader(ulong sequence, int payloadBytes, bool isRepair) =>
            new(First.Id with { Sequence = sequence }, From, First.Hops, payloadBytes, isRepair, First.Route);
    }

    /// <summary>The decision about a rumor. The default is a refusal, which has been counted.</summary>
    /// <param name="IsNew">Whether it must be stored and delivered.</param>
    /// <param name="IsKnown">Whether it is a duplicate.</param>
    /// <param name="IsRepair">Whether it answers a request.</param>
    /// <param name="Age">The age of a new rumor.</param>
    public readonly record struct Verdict(bool IsNew, bool IsKnown, bool IsRepair, TimeSpan Age = default);
}
