using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>The web server of one instance, with a test double for a hub. SignalR itself has random tokens and reads
/// the real clock, so its runs would not repeat.</summary>
internal sealed class RoomServer(IServiceProvider services, INode node, Shop shop, IHostApplicationLifetime lifetime)
    : IHttpApplication<HttpContext>
{
    private readonly DefaultHttpContextFactory _contexts = new(services);
    private RequestDelegate _pipeline = null!;

    public bool IsStopping => lifetime.ApplicationStopping.IsCancellationRequested;

    public INode Node => node;

    private RoomRule Rule => shop.Share(() => new RoomRule(shop));

    public async Task<TestServer> StartAsync(CancellationToken cancellationToken)
    {
        Action<IApplicationBuilder> configure = web => web.UseRouting().UseEndpoints(Map);
        ApplicationBuilder application = new(services);
        services.GetServices<IStartupFilter>().Reverse()
            .Aggregate(configure, static (next, filter) => filter.Configure(next))(application);
        _pipeline = application.Build();
        TestServer server = new(services);
        await ((IServer)server).StartAsync(this, cancellationToken);
        return server;
    }

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => _contexts.Create(contextFeatures);

    public Task ProcessRequestAsync(HttpContext context) => _pipeline(context);

    public void DisposeContext(HttpContext context, Exception? exception) => _contexts.Dispose(context);

    private void Map(IEndpointRouteBuilder endpoints)
    {
        RouteGroupBuilder room = endpoints.MapGroup("/rooms/{room}").RouteToHolder("rooms/{room}");
        room.Map("", ReadAsync);
        RouteGroupBuilder hub = room.MapGroup("/hub").WithMetadata(new HubMetadata(typeof(Hub)));
        hub.Map("/negotiate", NegotiateAsync).WithMetadata(new NegotiateMetadata());
        hub.Map("", ServeConnectionAsync);
    }

    private async Task ReadAsync(HttpContext http)
    {
        using IDisposable visit = Rule.Enter(this, http, keepsKey: false);
        await WaitAsync(shop.Referee.DrawLogarithmic(0.001, 1), http.RequestAborted);
    }

    private async Task NegotiateAsync(HttpContext http)
    {
        using IDisposable visit = Rule.Enter(this, http, keepsKey: true);
        http.Response.ContentType = "application/json";
        await http.Response.WriteAsync($$"""{"connectionToken":"{{node.Id.ToShortString()}}"}""");
    }

    /// <remarks>Like SignalR, it forgets its connections when the shutdown starts.</remarks>
    private async Task ServeConnectionAsync(HttpContext http)
    {
        if (IsStopping || (http.Request.Query["id"] is [{ } token] && token != node.Id.ToShortString()))
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        using IDisposable visit = Rule.Enter(this, http, keepsKey: true);
        if (HttpMethods.IsPost(http.Request.Method))
        {
            return;
        }

        if (http.Request.Headers.Upgrade.Count > 0)
        {
            await http.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
        }
        else if (http.Request.Headers.Accept.Count > 0)
        {
            await http.Response.Body.FlushAsync();
        }

        using CancellationTokenSource ended =
            CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, lifetime.ApplicationStopping);
        await WaitAsync(shop.Referee.DrawLogarithmic(0.5, 200), ended.Token);
    }

    private async Task WaitAsync(double seconds, CancellationToken cancellationToken) =>
        await Task.Delay(TimeSpan.FromSeconds(seconds), services.GetRequiredService<TimeProvider>(), cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
