using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Takes rumors into a group: checks them, recognizes duplicates, stores and delivers new ones, and tells
/// the strategy.</summary>
internal sealed class RumorIntake(
    GossipSettings settings,
    GroupPeers peers,
    RumorStore store,
    GroupRepair repair,
    OriginHolds holds,
    TransferEngine transfers,
    StrategyHost strategy,
    GroupEffects effects,
    NodeCounters counters)
{
    private const int HopLimit = 1_000_000;
    private const ulong GapLimit = 1024;

    /// <summary>The limit before the first rumor of an origin: most of those were published before this node took part,
    /// and come by digests.</summary>
    private const ulong FirstGapLimit = 64;

    /// <summary>Stores and delivers a rumor of this node.</summary>
    /// <param name="command">The publication.</param>
    /// <param name="description">What travels instead of a large payload; else empty.</param>
    /// <param name="now">The time.</param>
    /// <returns>The rumor to spread.</returns>
    public RumorMessage Publish(PublishRumor command, ReadOnlyMemory<byte> description, MonotonicTime now)
    {
        OriginLog log = store.GetOrigin(peers.Self, now)!;
        RumorMessage whole = new(
            peers.Group, peers.Self, ++store.Published, 0, command.Kind, command.Topic, command.Payload);
        RumorMessage rumor = description.IsEmpty
            ? whole
            : whole with { Kind = LargeKind.Of(command.Kind), Payload = description };
        log.Window.Mark(rumor.Sequence, out _);
        counters.RumorsPublished++;
        repair.OnStored(store.Add(rumor, log, age: default, now), isRepair: false, now);
        effects.OnStored(rumor);
        effects.Deliver(whole);
        return rumor;
    }

    /// <summary>Checks a received rumor, and stores and delivers it if it is new.</summary>
    /// <param name="sender">The sender.</param>
    /// <param name="rumor">The rumor.</param>
    /// <param name="waited">How long it may have waited in this process.</param>
    /// <param name="now">The time.</param>
    public void Receive(in Peer sender, RumorMessage rumor, TimeSpan waited, MonotonicTime now)
    {
        bool isLarge = LargeKind.IsLarge(rumor.Kind);
        if (isLarge && !store.Knows(rumor.Origin, rumor.Sequence) && LargeDescription.Read(rumor.Payload) is null)
        {
            effects.Drop();
            return;
        }

        if (FindOrigin(rumor, count: 1, now) is not { } log)
        {
            return;
        }

        Arrival arrival = new(sender.Id, rumor, log, waited, now);
        if (Admit(arrival, rumor.Sequence, rumor.Payload.Span, out bool isRepair) is not { } age)
        {
            return;
        }

        rumor.MovePayload(OwnPayload.Of(rumor.Payload));
        repair.OnStored(store.Add(rumor, log, age, now), isRepair, now);
        effects.OnStored(rumor);
        if (!isLarge)
        {
            effects.Deliver(rumor);
        }
        else if (peers.IsMember)
        {
            transfers.Begin(rumor, LargeDescription.Read(rumor.Payload)!, sender, now);
        }

        strategy.OnRumor(arrival.ToHeader(rumor.Sequence, rumor.Payload.Length, isRepair), now);
        SendReceipt(log);
    }

    /// <summary>Handles each rumor of a run like a single one, and delivers consecutive new ones together.</summary>
    public void Receive(in Peer sender, RumorRun run, TimeSpan waited, MonotonicTime now)
    {
        if (FindOrigin(run.First, run.Count, now) is not { } log)
        {
            return;
        }

        Arrival arrival = new(sender.Id, run.First, log, waited, now);
        ReadOnlySpan<byte> rest = run.Payloads.Span;
        (int Index, int Offset) undelivered = default;
        for (int index = 0; index < run.Count; index++)
        {
            int offset = run.Payloads.Length - rest.Length;
            ulong sequence = run.First.Sequence + (ulong)index;
            ReadOnlySpan<byte> payload = RumorRun.Cut(ref rest);
            if (Admit(arrival, sequence, payload, out bool isRepair) is not { } age)
            {
                Deliver(run, undelivered, (index, offset));
                undelivered = (index + 1, run.Payloads.Length - rest.Length);
                continue;
            }

            StoredRumor stored = store.Add(run.First, sequence, payload, log, age, now);
            repair.OnStored(stored, isRepair, now, isFurther: index > undelivered.Index);
            strategy.OnRumor(arrival.ToHeader(sequence, payload.Length, isRepair), now);
        }

        Deliver(run, undelivered, (run.Count, run.Payloads.Length));
        SendReceipt(log);
    }

    /// <summary>Answers a member's request for a receipt, now or when its rumors have arrived.</summary>
    public void Receive(int member, ReceiptRequest request, MonotonicTime now)
    {
        peers.Members.StreamOf(member).KnowsStreams = true;
        if (request.After > request.Last || request.Last > long.MaxValue)
        {
            effects.Drop();
        }
        else if (request.Last == 0)
        {
            effects.Send(member, new Receipt(peers.Group, 0));
        }
        else if (store.GetOrigin(peers.Members[member].Id, now) is { } log)
        {
            log.StartAt(request.After + 1);
            log.Confirmed = request.Confirmed;
            (log.Receipts ??= new OwedReceipts()).Add(request, now);
            SendReceipt(log);
        }
    }

    /// <summary>Finds or adds the origin of consecutive rumors; null, and counted, if they are refused.</summary>
    private OriginLog? FindOrigin(RumorMessage first, int count, MonotonicTime now)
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

    /// <summary>Marks a rumor as known, or handles it as a duplicate.</summary>
    /// <returns>Its age if it is new and must be stored; else null.</returns>
    private TimeSpan? Admit(in Arrival arrival, ulong sequence, ReadOnlySpan<byte> payload, out bool isRepair)
    {
        isRepair = false;
        if (payload.Length > settings.PayloadBytesLimit)
        {
            effects.Drop();
            return null;
        }

        OriginLog log = arrival.Log;
        log.StartAt(sequence);
        TimeSpan age = arrival.Waited + repair.Missing.AgeOf(log.Origin, sequence);
        isRepair = repair.Missing.Complete(log.Origin, sequence, arrival.From, arrival.Now);
        ulong top = log.Window.Top;
        switch (log.Window.Mark(sequence, out ulong lost))
        {
            case WindowMark.Known:
                counters.RumorsRedundant++;
                counters.RumorsContradicted += log.Find(sequence)?.Payload.Span.SequenceEqual(payload) == false ? 1 : 0;
                strategy.OnMessage(arrival.From, arrival.ToDuplicate(sequence, isRepair), arrival.Now);
                return null;
            case WindowMark.TooFar:
                effects.Drop();
                repair.CompareSoon(arrival.Now);
                return null;
        }

        effects.Lose(lost);
        if (isRepair)
        {
            effects.CountRepaired();
        }

        holds.OnRumor(log, arrival.Now);
        RecordGap(log, top, sequence, arrival.From, arrival.Now);
        return age;
    }

    private void Deliver(RumorRun run, (int Index, int Offset) start, (int Index, int Offset) end)
    {
        int count = end.Index - start.Index;
        if (count > 0)
        {
            effects.Deliver(count == run.Count ? run : new RumorRun(
                run.First with { Sequence = run.First.Sequence + (ulong)start.Index },
                count,
                run.Payloads[start.Offset..end.Offset]));
        }
    }

    private void SendReceipt(OriginLog log)
    {
        if (log.Receipts?.Take(log.Window) is { } last && peers.Find(log.Origin) is >= 0 and int member)
        {
            effects.Send(member, new Receipt(peers.Group, last));
        }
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
    private readonly record struct Arrival(
        NodeId From, RumorMessage First, OriginLog Log, TimeSpan Waited, MonotonicTime Now)
    {
        public RumorHeader ToHeader(ulong sequence, int payloadBytes, bool isRepair) =>
            new(IdOf(sequence), From, First.Hops, payloadBytes, isRepair, First.Route);

        public GossipMessage ToDuplicate(ulong sequence, bool isRepair) =>
            new(GossipMessageKind.Payload, IdOf(sequence), First.Hops, isRepair ? 1UL : 0) { Route = First.Route };

        private RumorId IdOf(ulong sequence) => new(First.Group, First.Origin, sequence);
    }
}
