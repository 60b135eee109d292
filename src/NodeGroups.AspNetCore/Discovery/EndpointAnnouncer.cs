using System.Globalization;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Discovery;

/// <summary>Publishes the application's service URLs as node tags, for service discovery, while its web server accepts
/// requests.</summary>
internal sealed class EndpointAnnouncer(IServiceProvider services, IEnumerable<OfferedEndpoint> offers) : IHostedLifecycleService
{
    /// <summary>The largest share of the host's shutdown timeout for withdrawing the URLs. The rest is for requests and
    /// the node's hand-over.</summary>
    private const double Share = 1.0 / 3;

    /// <summary>A node announces its tags at most once a second, and the callers then need a moment.</summary>
    private static readonly TimeSpan s_propagationDelay = TimeSpan.FromSeconds(1.5);

    private readonly NodeStarter _starter = NodeLifecycleService.FindStarter(services, "AddNodeGroupsServiceEndpoint()");
    private readonly List<string> _tags = [];
    private readonly Lock _lock = new();

    /// <summary>Completes when the host stops waiting, which also releases the <c>ApplicationStopping</c>
    /// callback.</summary>
    private readonly TaskCompletionSource _hostContinues = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task? _withdrawal;
    private TimeSpan _withdrawalTime;
    private bool _hasLifecycle;

    private IHostApplicationLifetime Lifetime => services.GetRequiredService<IHostApplicationLifetime>();

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        _hasLifecycle = true;
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (!_hasLifecycle)
        {
            // WebHost calls only StartAsync and StopAsync, but it waits for the callbacks of its lifetime.
            Lifetime.ApplicationStarted.Register(Announce);
        }

        return Task.CompletedTask;
    }

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        Announce();
        return Task.CompletedTask;
    }

    /// <summary>Withdraws the URLs. The web server closes its port before the node leaves, so callers must be notified
    /// earlier.</summary>
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        await WithdrawOnceAsync().WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _hostContinues.TrySetResult();
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private void Announce()
    {
        // Without a node, the host has abandoned its startup.
        if (_starter.Shared.Current is not { Context.IsStopping: false } node)
        {
            return;
        }

        _withdrawalTime = FindWithdrawalTime();
        WithdrawFirstAtStop(node.Runtime.Platform);
        lock (_lock)
        {
            if (_withdrawal is null)
            {
                SetTags(node);
            }
        }
    }

    private TimeSpan FindWithdrawalTime()
    {
        TimeSpan timeout = services.GetService<StartPlan>()?.FindShutdownTimeout?.Invoke()
            ?? services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout;
        string? ofWebHost = _hasLifecycle ? null : services.GetService<IConfiguration>()?[WebHostDefaults.ShutdownTimeoutKey];
        if (int.TryParse(ofWebHost, NumberStyles.None, CultureInfo.InvariantCulture, out int seconds))
        {
            timeout = TimeSpan.FromSeconds(seconds);
        }

        return timeout < TimeSpan.Zero ? s_propagationDelay : TimeSpan.Min(timeout * Share, s_propagationDelay);
    }

    /// <summary>Makes the withdrawal run before SignalR's <c>ApplicationStopping</c> callback, by registering it
    /// later.</summary>
    /// <remarks>SignalR closes its connections only once. If the port stayed open afterwards, clients would reconnect,
    /// and the web server would wait for them.</remarks>
    private void WithdrawFirstAtStop(Platform platform)
    {
        if (platform is not ProcessPlatform)
        {
            // The thread that runs the callback may be the one that has to advance the clock.
            Lifetime.ApplicationStopping.Register(() => _ = WithdrawOnceAsync());
            return;
        }

        SignalRLifetime.EnsureRegistered(services);

        // The timeout holds even if the pool has no thread left for a timer.
        Lifetime.ApplicationStopping.Register(() => Task.WaitAny([WithdrawOnceAsync(), _hostContinues.Task], _withdrawalTime));
    }

    private Task WithdrawOnceAsync()
    {
        lock (_lock)
        {
            return _withdrawal ??= WithdrawAsync();
        }
    }

    private Task WithdrawAsync()
    {
        if (_tags.Count == 0 || _starter.Shared.Current is not { Context.IsStopping: false } node)
        {
            return Task.CompletedTask;
        }

        _tags.ForEach(tag => node.SetLibraryTag(tag, value: null));
        return node.All.View.Members.Count > 1 ? Task.Delay(_withdrawalTime, node.Runtime.Platform.Clock) : Task.CompletedTask;
    }

    private void SetTags(Node node)
    {
        ILogger logger = services.GetRequiredService<ILoggerFactory>().CreateLogger("NodeGroups.ServiceDiscovery");
        ServerAddresses addresses = new(services.GetService<IServer>(), node, offers, logger);
        Dictionary<string, string> urlsByTag = [];
        foreach (IGrouping<string, OfferedEndpoint> service in offers.GroupBy(static offer => EndpointTag.Of(offer.Name)))
        {
            string[] urls = [.. service.SelectMany(addresses.Assign).Distinct()];
            if (urls.Length > 0)
            {
                urlsByTag.Add(service.Key, string.Join(EndpointTag.Separator, urls));
            }
        }

        HealthAnnouncer? health = urlsByTag.Count > 0 ? HealthAnnouncer.TryCreate(services, node, logger) : null;
        health?.ExpectFirstAnswers();
        foreach ((string tag, string urls) in urlsByTag)
        {
            node.SetLibraryTag(tag, urls);
            _tags.Add(tag);
        }

        health?.Start(Lifetime.ApplicationStopping);
    }
}
