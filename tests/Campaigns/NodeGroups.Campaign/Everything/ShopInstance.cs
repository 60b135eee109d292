using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>One process of the application. It serves requests from the moment it is ready until it stops.</summary>
internal sealed class ShopInstance(Shop shop, INode node, TimeProvider clock, IEnumerable<Workload> workloads) : BackgroundService
{
    /// <summary>A workload serves one request or follow-up at a time, because concurrent sends have no order.</summary>
    private readonly Dictionary<Workload, SemaphoreSlim> _locks = workloads.ToDictionary(static one => one, static _ => new SemaphoreSlim(1));
    private CancellationToken _stopTimeout;
    private bool _hasAbandonedRequests;

    public INode Node => node;

    public Workload[] Workloads { get; } = [.. workloads];

    /// <summary>Gets the group of messages and values.</summary>
    public IGroup Group { get; private set; } = null!;

    /// <summary>Gets a group whose lasting members all have the application.</summary>
    public IGroup Instances { get; private set; } = null!;

    public bool IsReady => shop.Ready.Contains(this);

    /// <summary>Gets whether its stop has outlasted the host's time.</summary>
    public bool IsOutOfTime => _stopTimeout.IsCancellationRequested;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        Array.ForEach(Workloads, workload => workload.Instance = this);
        Group = await shop.JoinAsync(node);
        bool hasOtherMembers = shop.Settings is { Group: null, Seeds: SeedChoice.StandaloneHost };
        Instances = hasOtherMembers ? await node.JoinAsync("instances", cancellationToken: cancellationToken) : Group;
        foreach (Workload workload in Workloads)
        {
            await workload.OpenAsync(cancellationToken);
        }

        shop.Referee.Cluster.Log($"{this} is ready at {node.Address}");
        shop.Ward.OnStarted(node);
        shop.Ready.Add(this);
        Check();
        await base.StartAsync(cancellationToken);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        if (shop.Ready.Remove(this))
        {
            _stopTimeout = cancellationToken;
            shop.Ward.Stopping.Add(node.Id);
            shop.Ward.OnEnding();
            Check();
            await base.StopAsync(cancellationToken);

            // When the host's time is over, a web server takes no further request either.
            Task lastRequests = cancellationToken.IsCancellationRequested ? Task.CompletedTask : Task.WhenAll(Workloads.Select(ServeAsync));
            await lastRequests.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _hasAbandonedRequests = cancellationToken.IsCancellationRequested;
        }
    }

    public void OnKilled()
    {
        shop.Ward.OnKilled(node.Id);
        foreach (Workload workload in shop.Ready.SelectMany(static instance => instance.Workloads))
        {
            workload.OnKilled(node.Id);
        }

        shop.Ready.Remove(this);
        shop.Ward.OnEnding();
    }

    public void Check() => Array.ForEach(Workloads, static workload => workload.Check());

    public Task FollowUpAsync(Workload workload) => RunLockedAsync(workload, workload.FollowUpAsync);

    /// <summary>Runs work, and reports its failure unless the end of the process explains that.</summary>
    public async Task WatchAsync(Func<Task> work, CancellationToken stopping)
    {
        try
        {
            await work();
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException
            && (stopping.IsCancellationRequested || !IsReady))
        {
            // The process ends.
        }
        catch (InvalidOperationException exception)
            when (_hasAbandonedRequests && exception.Message.Contains("has stopped", StringComparison.Ordinal))
        {
            // The request has outlasted the host's time to stop, and what it uses has stopped.
        }
        catch (Exception exception)
        {
            shop.Referee.Report($"On {this}, a workload has failed: {exception}");
        }
    }

    public override string ToString() => node.Name;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(
    [
        .. Workloads.Select(workload => WatchAsync(() => workload.RunAsync(stoppingToken), stoppingToken)),
        .. Workloads.Select(workload => WatchAsync(() => KeepServingAsync(workload, stoppingToken), stoppingToken)),
    ]);

    private async Task KeepServingAsync(Workload workload, CancellationToken stopping)
    {
        while (true)
        {
            await ServeAsync(workload);
            await Task.Delay(2 * shop.Referee.DrawPace(), clock, stopping);
        }
    }

    private Task ServeAsync(Workload workload) => WatchAsync(() => RunLockedAsync(workload, workload.ServeAsync), CancellationToken.None);

    private async Task RunLockedAsync(Workload workload, Func<Task> work)
    {
        await _locks[workload].WaitAsync();
        try
        {
            await (shop.HasLoad && !IsOutOfTime ? work() : Task.CompletedTask);
        }
        finally
        {
            _locks[workload].Release();
        }
    }
}
