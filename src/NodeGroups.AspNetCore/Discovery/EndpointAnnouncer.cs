using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Discovery;

/// <summary>Offers the application's services for as long as its web server accepts requests.</summary>
internal sealed class EndpointAnnouncer(IServiceProvider services, IEnumerable<OfferedEndpoint> offers) : IHostedLifecycleService
{
    /// <summary>A node announces its tags at most once a second, and the callers then need a moment.</summary>
    private static readonly TimeSpan s_timeToSpread = TimeSpan.FromSeconds(1.5);

    private readonly NodeStarter _starter = NodeLifecycleService.FindStarter(services, "AddNodeGroupsServiceEndpoint()");
    private readonly List<string> _tags = [];
    private bool _hasLifecycle;

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        _hasLifecycle = true;
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (!_hasLifecycle)
        {
            // WebHost calls only StartAsync and StopAsync, but it waits for these callbacks.
            IHostApplicationLifetime lifetime = services.GetRequiredService<IHostApplicationLifetime>();
            lifetime.ApplicationStarted.Register(Announce);
            lifetime.ApplicationStopping.Register(() => StoppingAsync(CancellationToken.None).GetAwaiter().GetResult());
        }

        return Task.CompletedTask;
    }

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        Announce();
        return Task.CompletedTask;
    }

    /// <summary>The web server closes its port before the node leaves, so callers have to learn of the stop earlier.</summary>
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        if (_tags.Count == 0 || _starter.Shared.Current is not { Context.IsStopping: false } node)
        {
            return;
        }

        _tags.ForEach(tag => node.SetLibraryTag(tag, value: null));
        _tags.Clear();
        if (node.All.View.Members.Count > 1)
        {
            await Task.Delay(s_timeToSpread, node.Runtime.Platform.Clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private void Announce()
    {
        // The host has abandoned its start if there is no node.
        if (_starter.Shared.Current is not { Context.IsStopping: false } node)
        {
            return;
        }

        ICollection<string> listening = services.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses ?? [];
        foreach (IGrouping<string, OfferedEndpoint> service in offers.GroupBy(static offer => EndpointTag.Of(offer.Name)))
        {
            IEnumerable<string> urls = service.SelectMany(offer => offer.FindUrls(listening, node.Address.Host)).Distinct();
            node.SetLibraryTag(service.Key, string.Join(EndpointTag.Separator, urls));
            _tags.Add(service.Key);
        }
    }
}
