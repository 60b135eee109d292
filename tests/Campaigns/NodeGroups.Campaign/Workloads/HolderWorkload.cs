using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>Lets all instances compete for a few keys. While they all reach each other, no key has two holders, no hold
/// is lost, and no call times out. After any incident, every key can be held again.</summary>
internal sealed class HolderWorkload(IServiceProvider services, IHolders holders) : Workload(services)
{
    private const int Keys = 8;

    private List<Hold> Holds => Shop.Share(static () => new List<Hold>());

    public static void AddTo(IHostApplicationBuilder host, Shop _) => host.Services.AddNodeGroupsRouting();

    public override Task RunAsync(CancellationToken stopping) =>
        Task.WhenAll(Enumerable.Range(0, 3).Select(_ => RepeatAsync(HoldAsync, stopping)));

    public override void OnKilled(NodeId killed) => Holds.RemoveAll(hold => hold.Node.Id == killed);

    public override async Task<string?> FindTroubleAsync()
    {
        try
        {
            using IKeyHold? hold = await holders.TryHoldAsync($"new/{Referee.NextNumber()}");
            return hold is null ? "a new key is held elsewhere" : null;
        }
        catch (TimeoutException)
        {
            return "the instances do not agree on a new key";
        }
    }

    public override Task CheckAllAsync()
    {
        if (Holds.Where(hold => !hold.Lost.IsCancellationRequested && Shop.Ready.Exists(one => one.Node == hold.Node))
            .CountBy(static hold => hold.Key).FirstOrDefault(static key => key.Value > 1).Key is { } doubled)
        {
            Report($"The key {doubled} still has two holders at rest.");
        }

        return Task.CompletedTask;
    }

    private async Task HoldAsync(CancellationToken stopping)
    {
        if (!Shop.HasLoad)
        {
            return;
        }

        string key = $"jobs/{Referee.Random.Next(Keys)}";
        TimeSpan start = Now;
        using IKeyHold? taken = await TryHoldAsync(key, stopping);
        if (taken is null)
        {
            return;
        }

        Hold hold = new(key, Node, taken.Lost);
        if (Holds.Find(other => other.Key == key && !other.Lost.IsCancellationRequested && !IsExcused(other.Node, start)) is { } first
            && !IsExcused(Node, start))
        {
            Report($"The key {key} is also held by {first.Node.Name}, although all instances reach each other.");
        }

        Holds.Add(hold);

        // Some holds outlast an incident, and none ends at once at a shutdown.
        await Task.Delay(TimeSpan.FromSeconds(Referee.DrawLogarithmic(0.01, 100)), Clock, stopping)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(Referee.Draw(0, 1), Clock, CancellationToken.None);
        Holds.Remove(hold);
        if (taken.Lost.IsCancellationRequested && !Instance.IsOutOfTime && !IsExcused(Node, start) && !Ward.HadTrouble)
        {
            Report($"The key {key} was lost without a fault.");
        }
    }

    private async Task<IKeyHold?> TryHoldAsync(string key, CancellationToken stopping)
    {
        try
        {
            return await holders.TryHoldAsync(key, stopping);
        }
        catch (TimeoutException) when (Ward.HadTrouble || Ward.HadFaultSince(Now - TimeSpan.FromSeconds(15)))
        {
            return null;
        }
    }

    /// <summary>Returns whether an instance may not have reached all others since a time.</summary>
    private bool IsExcused(INode node, TimeSpan since) => Ward.HadFaultSince(since) || Ward.IsSick(node.Id);

    private sealed record Hold(string Key, INode Node, CancellationToken Lost);
}
