using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Assigns a node to each service provider that is built from one service collection. Thread-safe.</summary>
/// <remarks>
/// Some applications call <c>BuildServiceProvider</c> in addition to building their host. With a node for each
/// provider, the second node would find its port in use, gossiped calls would run twice, and FusionCache, which creates
/// one cache for all providers, would use a node that never starts. So the providers of a host share one node. Without
/// a host, each provider has its own node.
/// </remarks>
internal sealed class NodeRegistration
{
    private readonly Lock _lock = new();
    private readonly long _registeredAt = ProcessPlatform.Instance.Clock.GetTimestamp();
    private ApplicationNode? _shared;
    private volatile IServiceProvider? _host;

    /// <summary>Records which service provider is the host's.</summary>
    public void OnHostCreated(IServiceProvider host)
    {
        _host = host;
        bool isShared;
        lock (_lock)
        {
            isShared = _shared is { HasEnded: false };
        }

        // Otherwise the options are read at the node's first use, when the application has finished its configuration.
        if (isShared)
        {
            NodeStarter starter = host.GetRequiredService<NodeStarter>();
            starter.Shared.UseHost(starter.Setup);
        }
    }

    public NodeStarter CreateStarter(NodeSetup setup)
    {
        // An application may load its data before Run, so messages since the registration must not count as history.
        if (setup.Plan.Platform == ProcessPlatform.Instance)
        {
            setup.Options.RegisteredAt = _registeredAt;
        }

        if (setup.Lifetime is not { } lifetime)
        {
            return new NodeStarter(new ApplicationNode(setup), setup);
        }

        bool isHost = PrepareHost(setup.Services);
        ApplicationNode shared;
        lock (_lock)
        {
            if (_shared?.TryAddProvider(setup) != true)
            {
                _shared = new ApplicationNode(setup);
            }

            shared = _shared;
        }

        if (isHost)
        {
            shared.UseHost(setup);
        }

        // Do not use a hosted service, because tests remove those. Only the host's provider raises this event.
        lifetime.ApplicationStarted.Register(() =>
        {
            // The last callback runs first, and those of the application may block.
            lifetime.ApplicationStopping.Register(shared.OnApplicationStopping);
            shared.OnApplicationStarted(setup);
        });
        return new NodeStarter(shared, setup);
    }

    /// <summary>
    /// Ensures that the host's service provider gets the node before any provider that is built later.
    /// </summary>
    /// <returns>Whether <paramref name="services"/> is the host's provider.</returns>
    private bool PrepareHost(IServiceProvider services)
    {
        try
        {
            // A service provider may be wrapped, so identify it by one of its singletons.
            if (_host?.GetService<AbandonedStart>() == services.GetRequiredService<AbandonedStart>())
            {
                return true;
            }

            _ = _host?.GetService<NodeStarter>();
        }
        catch (ObjectDisposedException)
        {
            // The host has ended.
        }

        return false;
    }
}
