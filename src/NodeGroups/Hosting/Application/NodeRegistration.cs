using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Gives each container that is built from one collection of services its node. Thread-safe.</summary>
/// <remarks>Applications call <c>BuildServiceProvider</c> beside their host. With a node for each container, the second
/// would find its port taken, gossiped calls would run twice, and FusionCache, which makes one cache for all containers,
/// would use a node that never starts. So the containers of a host share one. Without a host, each has its own.</remarks>
internal sealed class NodeRegistration
{
    private readonly Lock _lock = new();
    private readonly long _registeredAt = ProcessPlatform.Instance.Clock.GetTimestamp();
    private ApplicationNode? _shared;
    private volatile IServiceProvider? _host;

    /// <summary>Records which container is the host's.</summary>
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
        // An application that loads its data before Run must not skip the changes since then.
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
            if (_shared?.TryAddContainer(setup) != true)
            {
                _shared = new ApplicationNode(setup);
            }

            shared = _shared;
        }

        if (isHost)
        {
            shared.UseHost(setup);
        }

        // Not through a hosted service, which tests remove. Only the host's container ever reports this.
        lifetime.ApplicationStarted.Register(() => shared.OnApplicationStarted(setup));
        return new NodeStarter(shared, setup);
    }

    /// <summary>Lets the host's container have the node before another one that comes after it.</summary>
    /// <returns>Whether a container is the host's.</returns>
    private bool PrepareHost(IServiceProvider services)
    {
        try
        {
            // A container may be wrapped, so it is known by one of its singletons.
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
