using Microsoft.Extensions.Hosting;
using NodeGroups.Routing;

namespace NodeGroups.Campaign;

/// <summary>Takes new keys, and looks for them from another instance. A slow instance delays only the free keys that
/// it owns, and a delay of a few seconds makes none of those fail.</summary>
internal sealed class KeyDelayWorkload(IServiceProvider services, IHolders holders) : Workload(services)
{
    /// <summary>A slow owner with this delay still replies within the 15 seconds for a key.</summary>
    private const double AnsweringSeconds = 1.5;

    /// <summary>An owner waits a second for a member that has returned, which can return twice in a row.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(2.5);

    private IHolders Holders => holders;

    public static void AddTo(IHostApplicationBuilder host, Shop _) => host.Services.AddNodeGroupsRouting();

    public override Task RunAsync(CancellationToken stopping) => RepeatAsync(ProbeAsync, stopping);

    private static NodeId FindOwner(string key, IEnumerable<NodeId> members) =>
        HolderView.FindOwner([.. members], KeyHash.Of(key));

    private async Task ProbeAsync(CancellationToken stopping)
    {
        KeyDelayWorkload[] ready = Shop.FindReady<KeyDelayWorkload>();
        if (!Shop.HasLoad || ready.Length < 2)
        {
            return;
        }

        string key = $"probe/{Referee.NextNumber()}";
        NodeId owner = FindOwner(key, ready.Select(static one => one.Node.Id));
        TimeSpan start = Now;
        (IKeyHold? taken, bool hasFailed) = await TryHoldAsync(key, stopping);
        using IKeyHold? hold = taken;
        if (IsHealthy(start, Node.Id, owner) && !MayHaveHadSlowOwner(key) && Now - start > s_longestWait)
        {
            Report($"The free key {key} took from {start} to {Now}, although its owner is healthy.");
        }
        else if (hasFailed && IsHealthy(start, Node.Id) && Ward.Sicknesses.Count == 1 && !Ward.HadNewFleet
            && Ward.Sicknesses.GetValueOrDefault(
                owner) is { Kind: SicknessKind.Lag or SicknessKind.Starvation, Degree: <= AnsweringSeconds })
        {
            Report($"The free key {key} was not granted, although its owner only {Ward.Sicknesses[owner]}.");
        }

        KeyDelayWorkload other = Referee.Choose(ready);
        if (hold is not null && other != this && other.Instance.IsReady)
        {
            start = Now;
            (await other.TryHoldAsync(key, stopping)).Hold?.Dispose();
            if (IsHealthy(start, Node.Id, other.Node.Id) && Now - start > s_longestWait)
            {
                Report($"{other.Node.Name} took {Now - start} to find the key {key} on this healthy instance.");
            }
        }
    }

    private async Task<(IKeyHold? Hold, bool HasFailed)> TryHoldAsync(string key, CancellationToken stopping)
    {
        try
        {
            return (await Holders.TryHoldAsync(key, stopping), false);
        }
        catch (Exception exception) when (exception is TimeoutException or ObjectDisposedException)
        {
            // The workload "holder" judges these during faults and deployments.
            return (null, true);
        }
    }

    /// <remarks>Such an owner may have granted the key to itself.</remarks>
    private bool MayHaveHadSlowOwner(string key) => Ward.Victims is [_, ..] victims && victims.Contains(FindOwner(
        key,
        Shop.Ready.Select(static one => one.Node.Id).Except(Ward.Stopping).Where(node => !Ward.HasStarted(node))
            .Union(victims)));

    /// <remarks>When keys get new owners, the other instances can stand in for the report of only one.</remarks>
    private bool IsHealthy(TimeSpan since, params NodeId[] nodes) =>
        !Ward.HadFaultSince(since) && !(Ward.HadNewFleet && Ward.Victims.Length > 1) && !nodes.Any(Ward.IsSick);
}
