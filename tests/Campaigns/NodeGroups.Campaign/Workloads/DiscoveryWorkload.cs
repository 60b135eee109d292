using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.ServiceDiscovery;

namespace NodeGroups.Campaign;

/// <summary>Offers each instance as a service, and looks that up. Without trouble, no instance is found whose web server has
/// stopped. After any trouble, exactly the running ones are.</summary>
internal sealed class DiscoveryWorkload(IServiceProvider services, ServiceEndpointResolver resolver, DiscoveryWorkload.Offer offer) : Workload(services)
{
    private HashSet<string> Stopped => Shop.Share(static () => new HashSet<string>());

    private string Url => offer.Url;

    public static void AddTo(IHostApplicationBuilder host, Shop shop)
    {
        Offer offer = new($"http://process-{shop.Referee.NextNumber()}/");
        host.Services.AddSingleton(offer).AddNodeGroupsServiceEndpoint("shop", offer.Url).AddNodeGroupsServiceEndpointProvider();
    }

    public override async Task RunAsync(CancellationToken stopping)
    {
        await new TaskCompletionSource().Task.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Stopped.Add(Url);
    }

    public override async Task ServeAsync()
    {
        if ((await FindAsync()).FirstOrDefault(Stopped.Contains) is { } url && url != Url && !Ward.HadTrouble)
        {
            Report($"It is sent to {url}, which has stopped.");
        }
    }

    public override async Task<string?> FindTroubleAsync()
    {
        string[] found = await FindAsync();
        return found.Order().SequenceEqual(Shop.FindReady<DiscoveryWorkload>().Select(static one => one.Url).Order())
            ? null
            : $"finds the endpoints [{string.Join(", ", found)}]";
    }

    private async Task<string[]> FindAsync()
    {
        try
        {
            return [.. (await resolver.GetEndpointsAsync("http://shop", CancellationToken.None)).Endpoints.Select(static one => $"{one.EndPoint}")];
        }
        catch (InvalidOperationException)
        {
            // No member offers it.
            return [];
        }
    }

    internal sealed record Offer(string Url);
}
