using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Tests;

/// <summary>A generic host whose node is alone in a network of its own.</summary>
internal static class LoneHost
{
    /// <summary>Gets the token of a host whose time to stop is over.</summary>
    public static CancellationToken Overdue => new(canceled: true);

    public static IHost Create(AwaitedLog log, Action<IServiceCollection> add)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddNodeGroups(options =>
        {
            options.TransportFactory = new InMemoryNetwork();
            options.LoggerFactory = log;
        });
        add(builder.Services);
        return builder.Build();
    }

    public static Node GetNode(this IHost host) => (Node)host.Services.GetRequiredService<NodeStarter>().Running;
}
