using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.AspNetCore.Tests.Lifetime;

internal enum Who
{
    WebRequest,
    Handler,
    HubMethod,
    HubStream,
    OnDisconnected,
    Subscriber,
    OwnedWork,
    ScheduledCall,
    OnRemoved,
    HostedServiceStart,
    HostedServiceStop,
}

/// <summary>Runs some work once, from one kind of an application's code.</summary>
/// <param name="who">The code; null for none.</param>
/// <param name="work">The work.</param>
internal sealed class Sender(Who? who, Func<Instance, Task> work) : IHostedService
{
    private static readonly RpcMethod<Who, Nothing> s_run = RpcMethod.Create<Who, Nothing>("run");
    private static readonly Topic<Who> s_orders = Topic.Create<Who>("orders");
    private static readonly CallOptions s_long = new() { Timeout = TimeSpan.FromMinutes(1) };

    private Instance _instance = null!;

    public List<Task> Requests { get; } = [];

    /// <summary>Gets the work; null until it starts.</summary>
    public Task? Work { get; private set; }

    /// <summary>Gets the call or request that waits for the work, if there is one.</summary>
    public Task Caller { get; private set; } = Task.CompletedTask;

    public void Register(IServiceCollection services)
    {
        services.AddSingleton(this).AddSingleton<IHostedService>(this);
        services.AddNodeGroupsHandler(s_run, static (Sender sender, Who code, CancellationToken token) => sender.RunAsync(code).WaitAsync(token));
        services.AddNodeGroupsSubscriber(s_orders, static (Sender sender, Rumor<Who> order, CancellationToken _) => sender.RunAsync(order.Value));
        services.AddNodeGroups(options => options.Services["work"] = (context, _) =>
        {
            context.OnRemoved(async () => await RunAsync(Who.OnRemoved));
            return ValueTask.CompletedTask;
        });
    }

    public WebApplication Map(WebApplication app)
    {
        _instance = app.Services.GetRequiredService<Instance>();
        app.Use((http, next) =>
        {
            Task request = next(http);
            Requests.Add(request);
            return request;
        });
        app.MapGet("/", _ => RunAsync(Who.WebRequest));
        app.MapHub<WorkHub>("/hub");
        return app;
    }

    /// <summary>Gives the cluster the service that the instance will set up when it starts.</summary>
    public async Task PrepareAsync(INode other)
    {
        if (who == Who.OnRemoved)
        {
            await other.All.ActivateServiceAsync("work");
        }
    }

    /// <summary>Causes the code to run, unless the instance's start or stop does that.</summary>
    public async Task TriggerAsync(INode other)
    {
        switch (who)
        {
            case Who.WebRequest:
                Caller = _instance.Server.SendAsync(static http => http.Request.Path = "/");
                break;
            case Who.Handler:
                Caller = other.CallAsync(_instance.Node.Address, s_run, Who.Handler, s_long).AsTask();
                break;
            case Who.HubMethod or Who.OnDisconnected:
                await (await _instance.ConnectAsync()).SendAsync(nameof(WorkHub.RunAsync));
                break;
            case Who.HubStream:
                await (await _instance.ConnectAsync()).StreamAsChannelAsync<int>(nameof(WorkHub.StreamAsync));
                break;
            case Who.Subscriber:
                await other.All.GossipAsync(s_orders, Who.Subscriber);
                break;
            case Who.OwnedWork:
                Caller = _instance.Node.RunOnOneAsync("job", async token =>
                {
                    await RunAsync(Who.OwnedWork);
                    await new TaskCompletionSource().Task.WaitAsync(token);
                });
                break;
            case Who.ScheduledCall:
                await _instance.Node.Local.ScheduleAsync(TimeSpan.FromSeconds(1), s_run, Who.ScheduledCall);
                break;
        }
    }

    public Task RunAsync(Who code) => code == who ? Work ??= work(_instance) : Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => RunAsync(Who.HostedServiceStart);

    /// <summary>Also waits for open requests, as Kestrel does and the test server does not.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => Task.WhenAll([.. Requests, RunAsync(Who.HostedServiceStop)]);
}

internal sealed class WorkHub(Sender sender) : Hub
{
    public Task RunAsync() => sender.RunAsync(Who.HubMethod);

    public async IAsyncEnumerable<int> StreamAsync()
    {
        yield return 1;
        await sender.RunAsync(Who.HubStream);
    }

    public override Task OnDisconnectedAsync(Exception? exception) => sender.RunAsync(Who.OnDisconnected);
}
