using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using NodeGroups.Values;
using ZiggyCreatures.Caching.Fusion;

namespace NodeGroups.AspNetCore.Tests.Lifetime;

internal enum What
{
    SmallMessages,
    LargeMessages,
    Call,
    GossipedCall,
    Value,
    Channel,
    Hub,
    HybridCache,
    FusionCache,
    DistributedCache,
    OutputCache,
}

/// <summary>One way to send. Each sends enough to need the receivers' confirmations.</summary>
/// <param name="Count">The number of keys.</param>
/// <param name="Send">Sends one key.</param>
/// <param name="HasArrived">Returns whether an instance has got a key exactly once.</param>
/// <param name="Prepare">Gives an instance the copy that is to be invalidated.</param>
internal sealed record Payload(
    int Count, Func<Instance, string, Task> Send, Func<Instance, string, Task<bool>> HasArrived, Func<Instance, string, Task>? Prepare = null)
{
    private static readonly ValueMap<int> s_map = ValueMap.Create<int>("limits");

    private IEnumerable<string> Keys => Enumerable.Range(0, Count).Select(static number => $"{number}".PadLeft(200, 'k'));

    public static Payload Of(What what) => what switch
    {
        What.SmallMessages => new(200, static async (one, key) => await one.Node.All.GossipAsync(Instance.News, key), IsInInbox),
        What.LargeMessages => new(8, static async (one, key) => await one.Node.All.GossipAsync(Instance.News, key.PadRight(100_000)), IsInInbox),
        What.Call => new(3, CallAllAsync, IsInInbox),
        What.GossipedCall => new(200, static async (one, key) => await one.Node.All.GossipCallAsync(Instance.Post, key), IsInInbox),
        What.Value => new(
            100,
            static async (one, key) => await (await one.Node.All.GetValuesAsync(s_map)).SetAsync(key, 1),
            static async (one, key) => (await one.Node.All.GetValuesAsync(s_map)).TryGetValue(key, out _)),
        What.Channel => new(20, static (one, key) => one.SendOnChannelAsync(key.PadRight(100_000)), IsInInbox),
        What.Hub => new(50, static (one, key) => one.Get<IHubContext<WorkHub>>().Clients.All.SendAsync("Post", key), IsInInbox),
        What.HybridCache => new(
            200,
            static async (one, key) => await one.Get<HybridCache>().RemoveAsync(key),
            static async (one, key) => await one.Get<HybridCache>().GetOrCreateAsync(key, static _ => ValueTask.FromResult(true)),
            static async (one, key) => await one.Get<HybridCache>().GetOrCreateAsync(key, static _ => ValueTask.FromResult(false))),
        What.FusionCache => new(
            200,
            static async (one, key) => await one.Get<IFusionCache>().RemoveAsync(key),
            static async (one, key) => !(await one.Get<IFusionCache>().TryGetAsync<int>(key)).HasValue,
            static async (one, key) => await one.Get<IFusionCache>().SetAsync(key, 1, TimeSpan.FromHours(1))),
        What.DistributedCache => new(
            20,
            static (one, key) => one.Get<IDistributedCache>().SetStringAsync(key, "new"),
            static async (one, key) => await one.Get<IDistributedCache>().GetStringAsync(key) == "new"),
        _ => new(
            20,
            static async (one, key) => await one.Get<IOutputCacheStore>().EvictByTagAsync(key, default),
            static async (one, key) => await one.Get<IOutputCacheStore>().GetAsync(key, default) is null,
            static async (one, key) => await one.Get<IOutputCacheStore>().SetAsync(key, [1], [key], TimeSpan.FromHours(1), default)),
    };

    public async Task PrepareAsync(Instance receiver)
    {
        foreach (string key in Keys)
        {
            await (Prepare?.Invoke(receiver, key) ?? Task.CompletedTask);
        }
    }

    public async Task SendAsync(Instance sender)
    {
        foreach (string key in Keys)
        {
            await Send(sender, key);
        }
    }

    public Task SendAtOnceAsync(Instance sender) => Task.WhenAll(Keys.Select(key => Send(sender, key)));

    public async Task<int> CountArrivedAsync(Instance receiver) =>
        (await Task.WhenAll(Keys.Select(key => HasArrived(receiver, key)))).Count(static hasArrived => hasArrived);

    private static Task<bool> IsInInbox(Instance receiver, string key) => Task.FromResult(receiver.Inbox.Count(text => text == key) == 1);

    private static async Task CallAllAsync(Instance sender, string key) =>
        Assert.That((await sender.Node.All.CallAllAsync(Instance.Post, key)).Select(static reply => reply.Error), Is.All.Null);
}
