using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Activates and removes the services of one group on this node. Changes of one service run in sequence, and
/// changes of different services in parallel. Thread-safe.</summary>
/// <param name="context">The node.</param>
/// <param name="group">The group.</param>
/// <param name="catalogue">The services that the node offers.</param>
/// <param name="findRequested">Finds a service in the group's replicated list; null if the group has not activated
/// it.</param>
/// <param name="logger">The log.</param>
internal sealed class ServiceHost(
    NodeContext context,
    IGroup group,
    ServiceCatalogue catalogue,
    Func<string, RequestedService?> findRequested,
    ILogger logger)
{
    /// <summary>How long a service's factory may take.</summary>
    public static readonly TimeSpan SetUpTimeout = TimeSpan.FromMinutes(1);

    /// <summary>How long a change waits for a service's removal actions, which then continue in the
    /// background.</summary>
    public static readonly TimeSpan RemovalTimeout = TimeSpan.FromSeconds(30);

    /// <summary>How long the removal of a service waits for its running handlers.</summary>
    public static readonly TimeSpan HandlersTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How long a change may take on a member: it removes the old service and sets up the new one.</summary>
    public static readonly TimeSpan ChangeTimeout = HandlersTimeout + RemovalTimeout + SetUpTimeout;

    private const int LongestPauseSeconds = 300;

    private readonly Lock _lock = new();
    private readonly SortedDictionary<string, RunningService> _services = new(StringComparer.Ordinal);
    private bool _closed;

    public NodeContext Context => context;

    public IGroup Group => group;

    public ServiceCatalogue Catalogue => catalogue;

    public ILogger Logger => logger;

    public IEnumerable<ServiceStatus> Statuses
    {
        get
        {
            lock (_lock)
            {
                return [.. _services.Values.Select(service => service.Status).OfType<ServiceStatus>()];
            }
        }
    }

    /// <summary>Returns how long to wait before a failed service is set up again.</summary>
    /// <param name="failures">How often it has failed in succession.</param>
    public static TimeSpan PauseAfter(int failures) =>
        TimeSpan.FromSeconds(Math.Min(LongestPauseSeconds, Math.Pow(2, failures - 1)));

    public RequestedService? FindRequested(string service) => findRequested(service);

    /// <summary>Returns whether an entry that the ledger is about to adopt changes anything on this node.</summary>
    /// <param name="service">The service's name.</param>
    /// <param name="next">What the entry activates; null for a removal.</param>
    public bool WouldChange(string service, ServiceData? next)
    {
        RequestedService? requested = findRequested(service);
        lock (_lock)
        {
            if (_closed)
            {
                return false;
            }

            ServiceStatus? status = _services.GetValueOrDefault(service)?.Status;
            if (next is null)
            {
                return requested is not null && status is { IsActive: true };
            }

            // A new activation sets a failed service up again.
            return requested is null || !requested.Service.IsSameAs(next) || status is { IsActive: false };
        }
    }

    /// <summary>Activates, replaces or removes a service, so that the node runs what the ledger states.</summary>
    /// <param name="service">The service's name.</param>
    /// <param name="waiting">The services whose own code waits for this change; see
    /// <see cref="ServiceCodeRunner.Waiting"/>.</param>
    /// <param name="retries">Whether to set up a service that has failed before.</param>
    /// <exception cref="CallRefusedException">The node does not offer the service, the service failed, or a waiting
    /// service would wait for itself.</exception>
    public async Task UpdateAsync(string service, IReadOnlyList<string> waiting, bool retries)
    {
        if (TryUse(service) is not { } running)
        {
            return;
        }

        running.AbandonOutdated();
        using IDisposable? wait =
            catalogue.Waits.TryAdd(waiting, ServiceWaitGraph.NameOf(group.Name, service), running.IsBusy);
        Task change = UpdateAsync(running, waiting, retries);
        if (wait is null)
        {
            _ = IgnoreAsync(change);
            throw new CallRefusedException(
                CallResult.Refused,
                $"Cannot wait for this change to service '{service}', because an earlier change to the service is "
                + "waiting for the calling code to finish, which would deadlock. The change is queued, and will be "
                + "applied after the earlier change.");
        }

        await change.ConfigureAwait(false);
    }

    /// <summary>Waits until the node runs what the ledger states, or the service has failed. Never throws.</summary>
    public Task SettleAsync(string service) => IgnoreAsync(UpdateAsync(service, [], retries: false));

    /// <summary>Retries the setup of a failed service. Never throws.</summary>
    public Task RetryAsync(string service) => IgnoreAsync(UpdateAsync(service, [], retries: true));

    /// <summary>Removes all services; later changes have no effect.</summary>
    public Task CloseAsync(TimeSpan handlersTimeout)
    {
        RunningService[] all;
        lock (_lock)
        {
            _closed = true;
            all = [.. _services.Values];
        }

        return Task.WhenAll(all.Select(service => service.CloseAsync(handlersTimeout)));
    }

    private static async Task IgnoreAsync(Task change) =>
        await change.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task UpdateAsync(RunningService running, IReadOnlyList<string> waiting, bool retries)
    {
        try
        {
            await running.UpdateAsync(waiting, retries).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
            {
                if (--running.Uses == 0 && running.Status is null)
                {
                    _services.Remove(running.Name);
                }
            }
        }
    }

    private RunningService? TryUse(string service)
    {
        lock (_lock)
        {
            if (_closed)
            {
                return null;
            }

            if (!_services.TryGetValue(service, out RunningService? running))
            {
                _services.Add(service, running = new RunningService(this, service));
            }

            running.Uses++;
            return running;
        }
    }
}
