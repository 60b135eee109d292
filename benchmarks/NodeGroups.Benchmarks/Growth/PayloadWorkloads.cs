using System.Text;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Benchmarks.Carriers;
using NodeGroups.Benchmarks.Peers;

namespace NodeGroups.Benchmarks.Growth;

/// <summary>The operations whose size is that of their payload, in bytes.</summary>
internal static class PayloadWorkloads
{
    private const int Receivers = 4;
    private const int MessagesPerRound = 8;

    private static readonly RpcMethod<string, string> s_echo = RpcMethod.Create<string, string>("echo");

    public static IReadOnlyList<(string Name, string Sample)> Texts { get; } =
    [
        ("English", "The quick brown fox jumps over the lazy dog, and then rests in the shade. "),
        ("Russian", "Съешь же ещё этих мягких французских булок, да выпей чаю. "),
        ("Japanese", "吾輩は猫である。名前はまだ無い。どこで生れたかとんと見当がつかぬ。"),
        ("HTML", "<li class=\"item\"><a href=\"/tea?size=2&amp;page=3\">Green tea, from the first harvest</a></li>\n"),
        ("emoji", "See you at eight 😀👍 and bring the cake 🎂🎉 "),
    ];

    /// <summary>Repeats a sample until the text has about that many bytes in UTF-8.</summary>
    public static string CreateText(string sample, int bytes) =>
        string.Concat(Enumerable.Repeat(sample, Math.Max(1, bytes / Encoding.UTF8.GetByteCount(sample))));

    public static async Task<Cost> CallAsync(Workload load, int bytes)
    {
        RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> echo = RpcMethod.CreateBytes("echo");
        await load.StartNodesAsync(2);
        load.Nodes[1].Handle(echo, static (argument, _, _) => ValueTask.FromResult(argument));
        byte[] argument = new byte[bytes];
        return await load.RepeatAsync(() => load.Nodes[0].CallAsync(load.Nodes[1].Address, echo, argument).AsTask());
    }

    public static async Task<Cost> CallAsync(Workload load, string text)
    {
        await load.StartNodesAsync(2);
        load.Nodes[1].Handle(s_echo, static (argument, _, _) => ValueTask.FromResult(argument));
        return await load.RepeatAsync(() => load.Nodes[0].CallAsync(load.Nodes[1].Address, s_echo, text).AsTask());
    }

    public static async Task<Cost> CallGrpcAsync(Workload load, Func<GrpcCalls, Task> call)
    {
        GrpcCalls grpc = load.Own(new GrpcCalls());
        await grpc.StartAsync(bytes: 0);
        return await load.RepeatAsync(() => call(grpc));
    }

    public static async Task<Cost> InvokeCallbackAsync(Workload load, string text)
    {
        await load.StartNodesAsync(2);
        RemoteCallback<string, string> echo =
            load.Nodes[1].CreateCallback<string, string>(static (argument, _, _) => ValueTask.FromResult(argument));
        return await load.RepeatAsync(() => load.Nodes[0].InvokeAsync(echo, text).AsTask());
    }

    /// <summary>Sends messages from one node to the others, and waits until they have arrived.</summary>
    public static async Task<Cost> SendAsync(Workload load, int bytes, Func<INode, ICarrier> createCarrier)
    {
        await load.StartNodesAsync(1 + Receivers);
        using SemaphoreSlim arrived = new(0);
        ICarrier[] carriers = [.. load.Nodes.Select(createCarrier)];
        await Task.WhenAll(carriers.Select(
            carrier => carrier.OpenAsync(carriers.Length, carrier == carriers[0] ? null : _ => arrived.Release())));
        await Task.Delay(TimeSpan.FromMilliseconds(200)); // until the sender knows who has opened the channel
        byte[] message = new byte[bytes];
        return await load.RepeatAsync(MessagesPerRound, async () =>
        {
            for (int i = 0; i < MessagesPerRound; i++)
            {
                await carriers[0].SendAsync(message);
            }

            for (int i = 0; i < MessagesPerRound * Receivers; i++)
            {
                await arrived.WaitAsync().WaitAsync(TimeSpan.FromSeconds(30));
            }
        });
    }

    public static async Task<Cost> WriteCacheAsync(Workload load, int bytes)
    {
        List<IDistributedCache> caches = [];
        while (caches.Count < 3)
        {
            ServiceProvider services = load.Own(new ServiceCollection()
                .AddNodeGroups(options =>
                {
                    options.Security = ClusterSecurity.InsecurePlainText();
                    load.Nodes.ForEach(seed => options.Seeds.Add(seed.Address));
                })
                .AddNodeGroupsDistributedCache()
                .BuildServiceProvider());
            caches.Add(services.GetRequiredService<IDistributedCache>());
            await caches[^1].GetAsync("first");
            load.Nodes.Add(services.GetRequiredService<INode>());
        }

        byte[] value = new byte[bytes];
        int writes = 0;
        return await load.RepeatAsync(
            () => caches[0].SetAsync($"session-{Interlocked.Increment(ref writes) % 100}", value));
    }
}
