using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>Keeps sessions in the distributed cache, with requests so frequent that a stale one would be read. Only a victim
/// may refuse a request.</summary>
internal sealed class SessionWorkload(IServiceProvider services, IDistributedCache cache) : Workload(services)
{
    private static readonly TimeSpan s_usualWrite = TimeSpan.FromMilliseconds(50);

    private SessionRule Rule => Shop.Share(() =>
    {
        SessionRule rule = new(Referee);
        Ward.CopiesLost += _ => rule.Excuse();
        return rule;
    });

    private bool MayRefuse => Ward.IsSick(Node.Id) || Ward.WasDeserted || Ward.HadCutSince(Now);

    public static void AddTo(IHostApplicationBuilder host, Shop shop) => host.Services.AddNodeGroupsDistributedCache(
        options => options.BytesLimit = ((long?)shop.Settings.HeapMebibytes << 20) / 4 ?? options.BytesLimit);

    public override Task RunAsync(CancellationToken stopping) => RunAllAsync(
        RepeatAsync(ServeAsync, longestPause: 2, stopping), RepeatAsync(ReadAsync, longestPause: 1, stopping));

    public override async Task ServeAsync()
    {
        await ReadAsync();
        TimeSpan start = Now;
        try
        {
            await Rule.WriteAsync(cache, Referee.Choose(SessionRule.Keys), IsCutOff);
        }
        catch (TimeoutException) when (MayRefuse)
        {
            // The rule knows that the write may still take effect.
        }

        // After a cut the later date wins, which a wrong clock decides. See "A partition" in
        // reference/distributed-cache.md.
        if (Ward.HadCutSince(start) || (Ward.HadWrongClocks && Shop.Ready.Exists(one => Ward.IsCutOff(one.Node.Id))))
        {
            Rule.Excuse();
        }
    }

    public override async Task<string?> FindTroubleAsync()
    {
        Task write = cache.SetAsync("probe", [1]);
        await write.WaitAsync(s_usualWrite, Referee.Cluster.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return write.IsCompletedSuccessfully ? null : $"cannot write to the cache within {s_usualWrite.TotalMilliseconds} ms";
    }

    public override async Task CheckAllAsync()
    {
        long?[][] copies = await Task.WhenAll(Shop.FindReady<SessionWorkload>().Select(static one => one.ReadAllAsync()));
        if (!copies.All(copy => copy.SequenceEqual(copies[0])))
        {
            Referee.Report($"The copies differ at rest: {string.Join(" | ", copies.Select(static copy => string.Join(',', copy)))}");
        }
    }

    private bool IsCutOff() => Ward.IsCutOff(Node.Id) || Ward.HadCutSince(Now);

    private Task<long?[]> ReadAllAsync() => Rule.ReadAllAsync(Node.Name, cache, IsCutOff);

    private async Task ReadAsync()
    {
        try
        {
            await ReadAllAsync();
        }
        catch (TimeoutException) when (MayRefuse)
        {
            // No answer is better than an old one.
        }
    }

    private async Task RepeatAsync(Func<Task> request, double longestPause, CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(Referee.Draw(0.01, longestPause), Clock, stopping);
            await (Shop.HasLoad ? request() : Task.CompletedTask);
        }
    }
}
