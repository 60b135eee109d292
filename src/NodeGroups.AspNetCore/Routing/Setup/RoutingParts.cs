using System.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Runtime;

namespace NodeGroups.Routing;

/// <summary>Creates and connects the parts of routing, once for each application.</summary>
internal sealed class RoutingParts
{
    /// <exception cref="InvalidOperationException">No node is registered.</exception>
    public RoutingParts(IServiceProvider services)
    {
        Node = services.GetService<INode>() ?? throw new InvalidOperationException(
            "AddNodeGroupsRouting() needs a node, but none is registered. Add the line "
            + "builder.Services.AddNodeGroups(builder.Configuration.GetSection(\"NodeGroups\"));");
        Time = services.GetService<TimeProvider>() ?? TimeProvider.System;
        Limits = services.GetService<RoutingLimits>() ?? RoutingLimits.CreateDefault();
        CancellationToken stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        Budget = new StreamBudget(Limits.StreamBytes);
        Holders = new Holders(Node, Time, stopping);
        Diagnostics = new RoutingDiagnostics(services, Node, Time, stopping);
        Hops = new HopChannel(Budget, Time, new LoopGuard(Time, Diagnostics.OnLoopFailed));
        Diagnostics.Observe(() => Holders.Protocol?.HeldCount, () => Budget.Used);

        // A host without a web server has no factory, and gets no requests.
        IHttpContextFactory contexts = services.GetService<IHttpContextFactory>() ?? new DefaultHttpContextFactory(services);
        Incoming = new IncomingRequestRunner(contexts, services.GetService<ActivitySource>(), Diagnostics);
        RequestForwarder forwarder = new(Hops, Time, Diagnostics, stopping);
        Router = new RequestRouter(Node, Holders, forwarder, Time, Diagnostics, stopping);
    }

    public INode Node { get; }

    public TimeProvider Time { get; }

    public RoutingLimits Limits { get; }

    public StreamBudget Budget { get; }

    public HopChannel Hops { get; }

    public Holders Holders { get; }

    public RoutingDiagnostics Diagnostics { get; }

    public IncomingRequestRunner Incoming { get; }

    public RequestRouter Router { get; }
}
