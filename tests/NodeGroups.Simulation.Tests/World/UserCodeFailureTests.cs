using System.Runtime.CompilerServices;
using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests;

/// <summary>Where an exception from a strategy or a callback goes in the simulator and in the spread model.</summary>
internal sealed class UserCodeFailureTests
{
    private static readonly TimeSpan s_duration = TimeSpan.FromSeconds(10);

    internal enum StrategyPart
    {
        Factory,
        OnViewChanged,
        OnRumor,
        OnMessage,
        OnTimer,
        OnRound,
        Fanout,
    }

    internal enum Callback
    {
        Configure,
        Scheduled,
        Condition,
        OnRumor,
        OnPublished,
        OnCompleted,
        Invariant,
    }

    [Test]
    public void Strategy_that_throws_should_fail_the_run([Values] StrategyPart part, [Values] bool checksInvariants)
    {
        InvalidDataException thrown = new("No rack.");
        SimulationOptions options = new()
        {
            Strategy = new GroupGossipOptions(CreateStrategy(part, thrown), CreateFanout(part, thrown)),
            CheckInvariants = checksInvariants,
        };
        using Simulation simulation = new(seed: 1, options);

        InvariantViolationException failure = Assert.Throws<InvariantViolationException>(() =>
        {
            simulation.AddJoinedNodes(["a", "b", "c"])[0].All.Gossip("news", "text");
            simulation.Run(s_duration);
        })!;

        using (Assert.EnterMultipleScope())
        {
            Assert.That(failure.InnerException, Is.SameAs(thrown));
            Assert.That(thrown.StackTrace, Does.Contain($".{nameof(Throw)}("));
            Assert.That(failure.Invariant, Is.EqualTo("StrategyDoesNotThrow"));
            Assert.That(failure.Message, Does.Contain("faulty").And.Contain("No rack.").And.Contain("Seed 1"));
        }
    }

    [Test]
    public void Strategy_that_throws_should_fail_the_run_although_its_node_crashes_at_once()
    {
        InvalidDataException thrown = new();
        using Simulation simulation = new(seed: 1);
        SimulatedNode node = simulation.AddNode("a");
        SimulatedGroup group =
            node.Join("orders", new GroupGossipOptions(CreateStrategy(StrategyPart.OnRumor, thrown), Fanout.Log()));
        group.OnRumor = _ => node.Crash();

        Assert.That(() => group.Gossip("news", "text"), Throws.InnerException.SameAs(thrown));
    }

    [Test]
    public void Strategy_that_throws_inside_a_handler_should_fail_the_run()
    {
        InvalidDataException thrown = new();
        using Simulation simulation = new(seed: 1);
        IReadOnlyList<SimulatedNode> nodes = simulation.AddJoinedNodes(["a", "b"]);
        nodes[1].Handle("join", argument =>
        {
            nodes[1].Join("orders", new GroupGossipOptions(CreateStrategy(StrategyPart.Factory, thrown), Fanout.Log()));
            return argument;
        });
        nodes[0].Call(nodes[1], "join");

        Assert.That(() => simulation.Run(s_duration), Throws.InnerException.SameAs(thrown));
    }

    [Test]
    public void Callback_that_throws_should_fail_the_run_with_its_own_exception([Values] Callback callback)
    {
        InvalidDataException thrown = new();
        using Simulation simulation = new(seed: 1);

        Assert.That(Run, Throws.Exception.SameAs(thrown));
        Assert.That(thrown.StackTrace, Does.Contain($".{nameof(Throw)}("));

        void Run()
        {
            simulation.Invariants.Add(new CallbackInvariant(() => Enter(Callback.Invariant)));
            IReadOnlyList<SimulatedNode> nodes = simulation.AddJoinedNodes(["a", "b"], settings =>
            {
                Enter(Callback.Configure);
                return settings;
            });
            nodes[1].All.OnRumor = _ => Enter(Callback.OnRumor);
            nodes[0].All.Gossip("news", new byte[1], _ => Enter(Callback.OnPublished));
            nodes[0].Call(nodes[1], "unknown", onCompleted: _ => Enter(Callback.OnCompleted));
            simulation.Schedule(TimeSpan.Zero, () => Enter(Callback.Scheduled));
            simulation.Run(s_duration);
            simulation.RunUntil(IsDone, s_duration);
        }

        bool IsDone()
        {
            Enter(Callback.Condition);
            return true;
        }

        void Enter(Callback entered)
        {
            if (entered == callback)
            {
                Throw(thrown);
            }
        }
    }

    [Test]
    public void Handler_that_throws_should_fail_its_call_and_leave_its_stack_trace_in_the_transcript()
    {
        using StringWriter transcript = new();
        using Simulation simulation = new(1, new SimulationOptions { TranscriptSink = transcript });
        IReadOnlyList<SimulatedNode> nodes = simulation.AddJoinedNodes(["a", "b"]);
        nodes[1].Handle("order", _ => new byte[Throw(new InvalidDataException("No stock."))]);

        SimulatedCall call = nodes[0].Call(nodes[1], "order");
        simulation.RunUntil(() => call.IsCompleted, s_duration);

        Assert.That((call.Result, call.ErrorText), Is.EqualTo((CallResult.HandlerFailed, "No stock.")));
        Assert.That(
            transcript.ToString(),
            Does.Contain("'order' threw System.IO.InvalidDataException: No stock.").And.Contain($".{nameof(Throw)}("));
    }

    [Test]
    public void Spread_model_should_pass_on_what_a_strategy_throws(
        [Values] StrategyPart part, [Values(1, 2)] int threads)
    {
        InvalidDataException thrown = new();
        SpreadOptions options = new()
        {
            Nodes = 10,
            Trials = 1,
            Latency = SpreadLatency.Constant,
            Code = CreateStrategy(part, thrown),
            Fanout = CreateFanout(part, thrown),
        };

        Exception failure = Assert.Catch(() => SpreadModel.Run(options, threads))!;

        Assert.That(failure.GetBaseException(), Is.SameAs(thrown));
        Assert.That(thrown.StackTrace, Does.Contain($".{nameof(Throw)}("));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static int Throw(Exception exception) => throw exception;

    private static GossipStrategy CreateStrategy(StrategyPart part, Exception thrown) =>
        GossipStrategies.Custom("faulty", () => new FaultyStrategy(part, thrown));

    private static Fanout CreateFanout(StrategyPart part, Exception thrown) =>
        part == StrategyPart.Fanout ? Fanout.Of(_ => Throw(thrown)) : Fanout.Log();

    /// <summary>Causes a call of each of its methods, and throws in one of them.</summary>
    private sealed class FaultyStrategy : IGossipStrategy
    {
        private readonly StrategyPart _faulty;
        private readonly Exception _thrown;

        public FaultyStrategy(StrategyPart faulty, Exception thrown)
        {
            _faulty = faulty;
            _thrown = thrown;
            Enter(StrategyPart.Factory);
        }

        public void OnViewChanged(GroupViewChange change, IGossipContext context) => Enter(StrategyPart.OnViewChanged);

        public void OnRumor(in RumorHeader rumor, IGossipContext context)
        {
            Enter(StrategyPart.OnRumor);
            context.SetTimer(rumor.Id, TimeSpan.FromMilliseconds(1));
            context.ScheduleRound(TimeSpan.FromMilliseconds(1));
            NodeId[] peers = new NodeId[context.Fanout];
            foreach (NodeId peer in peers.AsSpan(0, context.DrawPeers(peers)))
            {
                context.Send(peer, new GossipMessage(GossipMessageKind.Custom, rumor.Id));
            }
        }

        public void OnMessage(NodeId from, in GossipMessage message, IGossipContext context) =>
            Enter(message.Kind == GossipMessageKind.Timer ? StrategyPart.OnTimer : StrategyPart.OnMessage);

        public void OnRound(IGossipContext context) => Enter(StrategyPart.OnRound);

        private void Enter(StrategyPart part)
        {
            if (part == _faulty)
            {
                Throw(_thrown);
            }
        }
    }

    private sealed class CallbackInvariant(Action observe) : IInvariant
    {
        public string Name => "callback";

        public string? Observe(Observation observation)
        {
            observe();
            return null;
        }

        public string? Check(MonotonicTime now) => null;
    }
}
