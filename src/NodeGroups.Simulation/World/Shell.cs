using NodeGroups.Delivery;
using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>
/// Extension methods of <see cref="Simulation"/> that deliver frames and connection signals to simulated processes, and
/// report those processes' events to the transcript and the invariants.
/// </summary>
internal static class Shell
{
    /// <summary>
    /// Delivers a frame, or notifies its sender that the receiver has been replaced or is not running.
    /// </summary>
    public static void Deliver(this Simulation simulation, in SimulationEvent happening)
    {
        FrameInFlight flight = (FrameInFlight)happening.Data!;
        SimulatedProcess? receiver = flight.Target?.Life;
        int target = flight.Target?.Index ?? -1;
        int sender = flight.Sender.Node.Index;
        if (receiver is not { IsRunning: true })
        {
            simulation.Coverage.Refused++;
            simulation.Record(TranscriptKind.Refused, target, sender, flight.Hash, flight.Message);
            simulation.Signal(flight.Sender, flight.To, flight.Target, PeerSignal.Refused);
            return;
        }

        if (!flight.To.Id.IsNone && flight.To.Id != receiver.Id)
        {
            simulation.Coverage.Replaced++;
            simulation.Record(TranscriptKind.Replaced, target, sender, flight.Hash, flight.Message);
            simulation.Signal(flight.Sender, flight.To, flight.Target, PeerSignal.Replaced);
            return;
        }

        simulation.Coverage.Received++;
        simulation.Connect(flight.Sender, receiver);
        simulation.Record(TranscriptKind.Received, target, sender, flight.Hash, flight.Message);
        simulation.Observe(
            new MessageHandled(simulation.Now, receiver.Id, flight.To.Id, flight.Sender.Peer, flight.Message));
        receiver.Handle(happening);
    }

    /// <summary>Handles a deadline or a signal of a process.</summary>
    public static void HandleAtLife(this Simulation simulation, in SimulationEvent happening)
    {
        SimulatedProcess life = happening.Life!;
        if (life.IsRunning && happening.Data is ReportPeerSignal report)
        {
            simulation.Record(TranscriptKind.Signal, life.Node.Index, -1, (ulong)report.Signal, report);
        }

        life.Handle(happening);
    }

    /// <summary>Ends a process, and signals this on each of its connections.</summary>
    public static void EndLife(this Simulation simulation, SimulatedProcess life, PeerSignal signal)
    {
        if (!life.IsRunning)
        {
            return;
        }

        life.End();
        bool crashed = signal == PeerSignal.Reset;
        simulation.Coverage.Crashes += crashed ? 1 : 0;
        simulation.Coverage.Departures += crashed ? 0 : 1;
        TranscriptKind kind = crashed ? TranscriptKind.Crashed : TranscriptKind.Left;
        simulation.Record(kind, life.Node.Index, -1, life.Id.High, life.Id.ToShortString());
        simulation.Observe(new LifeEnded(simulation.Now, life.Id));
        foreach (SimulatedProcess other in life.Connections.Peers)
        {
            life.Connections.Close(other);
            simulation.Signal(other, life.Peer, life.Node, signal);
        }
    }

    /// <summary>Closes the idle connections of a process, without losing any frames.</summary>
    public static void CloseUnused(this Simulation simulation, SimulatedProcess life)
    {
        foreach (SimulatedProcess other in life.Connections.FindUnused(simulation.Now))
        {
            life.Connections.Close(other);
            simulation.SignalAtOnce(life, other, PeerSignal.Finished);
            simulation.SignalAtOnce(other, life, PeerSignal.Finished);
        }
    }

    public static void OnViewChanged(this Simulation simulation, SimulatedProcess life, GroupViewChange change)
    {
        simulation.Record(TranscriptKind.ViewChanged, life.Node.Index, -1, change.Current.Version, change);
        simulation.Observe(new ViewChanged(simulation.Now, life.Id, change));
    }

    public static void OnRumor(
        this Simulation simulation, SimulatedProcess life, RumorMessage rumor, bool isMember, MessageOrder order)
    {
        simulation.Coverage.RumorsDelivered++;
        simulation.Record(TranscriptKind.Rumor, life.Node.Index, -1, rumor.Sequence ^ rumor.Origin.High, rumor);
        simulation.Observe(new RumorDelivered(simulation.Now, life.Id, isMember, rumor) { Order = order });
        life.Node.Group(rumor.Group).Receive(new ReceivedRumor(
            rumor.Id, rumor.Topic, rumor.Payload, rumor.Hops, simulation.Now, life.Id));
    }

    public static void OnLoss(this Simulation simulation, SimulatedProcess life, RumorId first, long count)
    {
        simulation.Observe(new LossReported(simulation.Now, life.Id, first, count));
        life.Node.Group(first.Group).Record(new ReportedLoss(first, count, simulation.Now, life.Id));
    }

    public static void OnNotice(this Simulation simulation, SimulatedProcess life, ProtocolNotice notice)
    {
        Coverage coverage = simulation.Coverage;
        coverage.Suspicions += notice.Kind == ProtocolNoticeKind.MemberSuspected ? 1 : 0;
        coverage.Deaths += notice.Kind == ProtocolNoticeKind.MemberDied ? 1 : 0;
        coverage.Refutations += notice.Kind == ProtocolNoticeKind.SelfRefuted ? 1 : 0;
        simulation.Record(TranscriptKind.Notice, life.Node.Index, -1, (ulong)notice.Kind, notice);
    }

    /// <summary>Fails the run. Otherwise repair would deliver the rumors, and the results would describe code that has
    /// not run.</summary>
    public static void OnStrategyFailed(this Simulation simulation, SimulatedProcess life, ProtocolNotice notice)
    {
        simulation.OnNotice(life, notice);
        simulation.Fail(
            "StrategyDoesNotThrow",
            $"A gossip strategy threw on {life.Node.Name} ({notice.Detail}): {notice.Exception?.Message}",
            notice.Exception);
    }

    /// <summary>
    /// Opens or uses the connection on which a frame has arrived. Each end gets the signal <c>Connected</c> when its
    /// own first frame has arrived.
    /// </summary>
    private static void Connect(this Simulation simulation, SimulatedProcess sender, SimulatedProcess receiver)
    {
        if (!sender.IsRunning)
        {
            return;
        }

        simulation.Coverage.ConnectionsOpened += sender.Connections.IsOpenTo(receiver) ? 0 : 1;
        if (sender.Connections.Use(receiver, simulation.Now))
        {
            simulation.Signal(sender, receiver.Peer, receiver.Node, PeerSignal.Connected);
        }
    }

    private static void SignalAtOnce(
        this Simulation simulation, SimulatedProcess life, SimulatedProcess about, PeerSignal signal)
    {
        if (simulation.Options.EvidenceSignals)
        {
            simulation.Queue.Push(
                simulation.Now.Ticks, EventKind.Signal, life, new ReportPeerSignal(about.Peer, signal));
        }
    }

    private static void Signal(
        this Simulation simulation, SimulatedProcess receiver, in Peer about, SimulatedNode? source, PeerSignal signal)
    {
        if (simulation.Options.EvidenceSignals)
        {
            simulation.Network.Signal(receiver, about, source, signal);
        }
    }
}
