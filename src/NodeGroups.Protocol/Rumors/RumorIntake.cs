using NodeGroups.Protocol;
using static NodeGroups.Gossip.RumorAdmission;

namespace NodeGroups.Gossip;

/// <summary>Takes rumors into a group: stores and delivers new ones, and tells the strategy.</summary>
internal sealed class RumorIntake(
    GroupPeers peers,
    RumorStore store,
    GroupRepair repair,
    RumorAdmission admission,
    TransferEngine transfers,
    StrategyHost strategy,
    GroupEffects effects,
    NodeCounters counters)
{
    /// <summary>Stores and delivers a rumor of this node.</summary>
    /// <param name="kind">The kind of payload.</param>
    /// <param name="topic">The topic or method.</param>
    /// <param name="payload">The bytes.</param>
    /// <param name="description">What travels instead of a large payload; else empty.</param>
    /// <param name="now">The time.</param>
    /// <returns>The rumor to spread.</returns>
    public RumorMessage Publish(
        RumorKind kind, string topic, ReadOnlyMemory<byte> payload, ReadOnlyMemory<byte> description, MonotonicTime now)
    {
        OriginLog log = store.GetOrigin(peers.Self, now)!;
        RumorMessage whole = new(peers.Group, peers.Self, ++store.Published, 0, kind, topic, payload);
        RumorMessage rumor = description.IsEmpty
            ? whole
            : whole with { Kind = LargeKind.Of(kind), Payload = description };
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

        if (admission.FindOrigin(rumor, count: 1, now) is not { } log)
        {
            return;
        }

        Arrival arrival = new(sender.Id, rumor, log, waited, now);
        Verdict verdict = admission.Admit(arrival, rumor.Sequence, rumor.Payload.Length);
        RumorHeader header = arrival.ToHeader(rumor.Sequence, rumor.Payload.Length, verdict.IsRepair);
        if (verdict.IsKnown)
        {
            bool differs = log.Find(rumor.Sequence)?.Payload.Span.SequenceEqual(rumor.Payload.Span) == false;
            counters.RumorsContradicted += differs ? 1 : 0;
            strategy.OnDuplicates(header, count: 1, hasStates: false, now);
        }

        if (!verdict.IsNew)
        {
            return;
        }

        rumor.MovePayload(OwnPayload.Of(rumor.Payload));
        repair.OnStored(store.Add(rumor, log, verdict.Age, now), verdict.IsRepair, now);
        effects.OnStored(rumor);
        if (!isLarge)
        {
            effects.Deliver(rumor);
        }
        else if (peers.IsMember)
        {
            transfers.Begin(rumor, LargeDescription.Read(rumor.Payload)!, sender, now);
        }

        strategy.OnRumor(header, now);
        SendReceipt(log);
    }

    /// <summary>Handles a run like its single rumors, but those together that get the same verdict.</summary>
    public void Receive(in Peer sender, RumorRun run, TimeSpan waited, MonotonicTime now)
    {
        if (admission.FindOrigin(run.First, run.Count, now) is not { } log)
        {
            return;
        }

        Arrival arrival = new(sender.Id, run.First, log, waited, now);
        Verdict next = Admit(arrival, run.First.Sequence, run.Payloads.Span);
        for (RumorRun? rest = run; rest is not null;)
        {
            Verdict verdict = next;
            int count = CountAlike(arrival, rest, ref next);
            (RumorRun alike, rest) = rest.Split(count);
            if (verdict.IsNew)
            {
                Store(arrival, alike, verdict);
            }
            else if (verdict.IsKnown)
            {
                Discard(arrival, alike, verdict.IsRepair);
            }
        }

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

    private Verdict Admit(in Arrival arrival, ulong sequence, ReadOnlySpan<byte> payloads) =>
        admission.Admit(arrival, sequence, RumorRun.Cut(ref payloads).Length);

    /// <summary>Admits the rumors after the first of a run until one gets another verdict.</summary>
    /// <param name="arrival">The message.</param>
    /// <param name="run">The rumors.</param>
    /// <param name="verdict">That on the first rumor; afterwards that on the first one which differs.</param>
    /// <returns>The number of rumors with the first verdict.</returns>
    private int CountAlike(in Arrival arrival, RumorRun run, ref Verdict verdict)
    {
        Verdict first = verdict;
        ReadOnlySpan<byte> rest = run.Payloads.Span;
        for (int count = 1; ; count++)
        {
            int alike = admission.AdmitAlike(arrival, first, run.First.Sequence + (ulong)count, run.Count - count);
            count += alike;
            if (count == run.Count)
            {
                return count;
            }

            rest = RumorRun.Skip(rest, alike + 1);
            verdict = Admit(arrival, run.First.Sequence + (ulong)count, rest);
            if (verdict != first)
            {
                return count;
            }
        }
    }

    private void Store(in Arrival arrival, RumorRun run, in Verdict verdict)
    {
        ReadOnlySpan<byte> rest = run.Payloads.Span;
        for (int done = 0; done < run.Count;)
        {
            RunPart stored = store.Add(run, done, ref rest, arrival.Log, verdict.Age, arrival.Now);
            repair.OnStored(stored, verdict.IsRepair, arrival.Now);
            strategy.OnRumors(arrival.ToHeader(stored.Sequence, 0, verdict.IsRepair), stored, arrival.Now);
            done += stored.Count;
        }

        effects.Deliver(run);
    }

    /// <summary>Compares duplicates with what is retained, and shows them to the strategy.</summary>
    private void Discard(in Arrival arrival, RumorRun run, bool isRepair)
    {
        ReadOnlySpan<byte> rest = run.Payloads.Span;
        bool hasStates = false;
        for (int done = 0; done < run.Count;)
        {
            if (arrival.Log.Find(run.First.Sequence + (ulong)done, most: run.Count - done) is { } stored)
            {
                counters.RumorsContradicted += stored.Compare(ref rest);
                hasStates |= stored.Run.HasStates;
                done += stored.Count;
            }
            else
            {
                rest = RumorRun.Skip(rest, 1);
                done++;
            }
        }

        strategy.OnDuplicates(arrival.ToHeader(run.First.Sequence, 0, isRepair), run.Count, hasStates, arrival.Now);
    }

    private void SendReceipt(OriginLog log)
    {
        if (log.Receipts?.Take(log.Window) is { } last && peers.Find(log.Origin) is >= 0 and int member)
        {
            effects.Send(member, new Receipt(peers.Group, last));
        }
    }
}
