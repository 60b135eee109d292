using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Transport;
using NodeGroups.Values;

namespace NodeGroups.Tool.Tests;

/// <summary>Starts a node from its parts, so that a test chooses its store and when it gets its first copy.</summary>
internal static class BareNode
{
    /// <summary>Starts a node named <c>bare</c> that has a store and a complete copy.</summary>
    public static async Task<Node> StartAsync(IValueStore store, params NodeAddress[] seeds)
    {
        Node node = await StartIncompleteAsync(store, seeds);
        node.Values.OnJoined();
        await node.Values.All.Copy.Settled;
        return node;
    }

    /// <summary>Starts a node named <c>bare</c> that has joined, but does not ask for its first copy.</summary>
    public static async Task<Node> StartIncompleteAsync(IValueStore? store = null, params NodeAddress[] seeds)
    {
        NodeOptions options = TolerantOptions.Local();
        NodeId id = new(0, 1);
        NodeTime time = NodeTime.Of(options.TimeProvider, ProcessPlatform.Instance);
        NodeLoggerFactory loggers =
            new(options.LoggerFactory, "bare", time, time.Platform.Clock, static loop => _ = Task.Run(loop));
        (options.TimeProvider, options.LoggerFactory) = (time, loggers);
        TcpTransport transport = (TcpTransport)await TcpTransportFactory.Instance.OpenAsync(
            new TransportContext { NodeId = id, ClusterId = options.ClusterId, Listen = options.Listen });
        MachineSettings settings = new()
        {
            Id = id,
            Name = "bare",
            Address = transport.LocalAddress,
            RandomSeed = 1,
            Seeds = seeds,
            Membership = options.Membership,
        };
        Node node = new(options, time, loggers, transport, settings, store);
        node.Run(publish: null);
        await node.Runtime.Joined.Task;
        return node;
    }
}
