using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;

namespace NodeGroups.Frameworks;

/// <summary>An actor system with distributed publish and subscribe, and an actor that is asked.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Its process is killed.")]
internal sealed class AkkaMember : IClusterMember
{
    private const string Topic = "news";

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);

    private MemberSettings _settings = null!;
    private ActorSystem _system = null!;
    private IActorRef _mediator = null!;

    /// <summary>Gets the members that are up and reachable. The split brain resolver removes an unreachable one much later.</summary>
    public int Members
    {
        get
        {
            ClusterEvent.CurrentClusterState state = Cluster.Get(_system).State;
            return state.Members.Count(member => member.Status == Akka.Cluster.MemberStatus.Up && !state.Unreachable.Contains(member));
        }
    }

    public async Task StartAsync(MemberSettings settings, Action<ReadOnlyMemory<byte>> onMessage)
    {
        _settings = settings;
        string shortTimers = """
            cluster.failure-detector.heartbeat-interval = 250 ms
            cluster.failure-detector.acceptable-heartbeat-pause = 1 s
            cluster.unreachable-nodes-reaper-interval = 250 ms
            """;
        Config config = ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              actor.provider = cluster
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{settings.Ports[settings.Index]}} }
              cluster.seed-nodes = ["{{AddressOf(0)}}", "{{AddressOf(1)}}"]
              {{(settings.HasShortTimers ? shortTimers : "")}}
            }
            """);
        _system = ActorSystem.Create("shop", config.WithFallback(DistributedPubSub.DefaultConfig()));
        _mediator = DistributedPubSub.Get(_system).Mediator;
        _system.ActorOf(Props.Create(static () => new Echo()), nameof(Echo));
        await _mediator.Ask<SubscribeAck>(new Subscribe(Topic, _system.ActorOf(Props.Create(() => new Subscriber(onMessage)))), TimeSpan.FromMinutes(1));
    }

    public ValueTask PublishAsync(byte[] message)
    {
        _mediator.Tell(new Publish(Topic, message));
        return ValueTask.CompletedTask;
    }

    public async Task<Func<byte[], Task>> FindCalleeAsync(int index)
    {
        IActorRef callee = await _system.ActorSelection($"{AddressOf(index)}/user/{nameof(Echo)}").ResolveOne(s_timeout);
        return bytes => callee.Ask<byte[]>(bytes, s_timeout);
    }

    private string AddressOf(int index) => $"akka.tcp://shop@127.0.0.1:{_settings.Ports[index]}";

    internal sealed class Echo : ReceiveActor
    {
        public Echo() => Receive<byte[]>(bytes => Sender.Tell(bytes));
    }

    internal sealed class Subscriber : ReceiveActor
    {
        public Subscriber(Action<ReadOnlyMemory<byte>> onMessage) => Receive<byte[]>(bytes => onMessage(bytes));
    }
}
