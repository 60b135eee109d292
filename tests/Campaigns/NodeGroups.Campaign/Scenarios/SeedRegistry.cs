using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>Gives the nodes their seed nodes as the registry of a cloud does, and can take them away.</summary>
internal sealed class SeedRegistry
{
    /// <summary>Gets or sets whether each node finds only itself.</summary>
    public bool IsEmpty { get; set; }

    /// <summary>Lets the node of a host find the seed nodes here that the test cluster has chosen for it.</summary>
    /// <remarks>The cluster sets them after the application's registrations, and before the container's.</remarks>
    public void AddTo(IHostApplicationBuilder host) =>
        host.ConfigureContainer(new DefaultServiceProviderFactory(), services => services.AddNodeGroups(ReplaceSeeds));

    private void ReplaceSeeds(NodeOptions options)
    {
        NodeAddress own = options.Listen;
        options.SeedSources.Add(new Source(this, own, [.. options.Seeds]));
        options.Seeds.Clear();
        options.Seeds.Add(own);
    }

    private sealed class Source(SeedRegistry registry, NodeAddress own, NodeAddress[] all) : ISeedSource
    {
        public ValueTask<IReadOnlyList<NodeAddress>> FindAsync(CancellationToken cancellationToken) =>
            new(registry.IsEmpty ? [own] : all);
    }
}
