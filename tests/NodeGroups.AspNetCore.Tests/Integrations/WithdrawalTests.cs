using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>An instance withdraws its endpoints before SignalR closes its connections.</summary>
[Category("Slow")]
internal sealed class WithdrawalTests
{
    /// <summary>The host's handler of SIGTERM calls <c>StopApplication</c>.</summary>
    [TestCase(true, false)]
    [TestCase(true, true)]
    [TestCase(false, false)]
    public async Task Host_should_withdraw_first(bool callsStopApplication, bool mapsAtFirstRequest)
    {
        InMemoryNetwork network = new();
        await using WebNode caller = await WebNode.StartAsync(network);
        using IHost host = new HostBuilder().ConfigureWebHost(web => Configure(web, network, caller.Node, mapsAtFirstRequest)).Build();
        await host.StartAsync();

        await CheckStopAsync(host.Services, caller.Node, () =>
        {
            if (callsStopApplication)
            {
                host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
            }

            return host.StopAsync();
        });
    }

    [Test]
    public async Task WebHost_should_withdraw_first()
    {
        InMemoryNetwork network = new();
        await using WebNode caller = await WebNode.StartAsync(network);
#pragma warning disable ASPDEPR004, ASPDEPR008 // Applications still use it.
        using IWebHost host = Configure(new WebHostBuilder(), network, caller.Node, mapsAtFirstRequest: true).Build();
#pragma warning restore ASPDEPR004, ASPDEPR008
        await host.StartAsync();

        await CheckStopAsync(host.Services, caller.Node, () => host.StopAsync());
    }

    [Test]
    public async Task Withdrawal_should_not_wait_for_a_fake_clock()
    {
        InMemoryNetwork network = new();
        FakeTimeProvider time = new();
        await using WebNode instance = await WebNode.StartAsync(network, configure: services => services.AddSingleton<TimeProvider>(time)
            .AddNodeGroupsServiceEndpoint("chat", "http://chat").AddNodeGroups(options => options.TimeProvider = time));
        await using WebNode caller = await WebNode.StartAsync(network, name: "caller", seed: instance.Node);
        await instance.Node.All.WaitForMembersAsync(2);

        Assert.That(instance.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication, Throws.Nothing);

        // The node's own stop does follow that clock.
        instance.Services.GetRequiredService<NodeStarter>().Shared.Running.Abort();
    }

    private static async Task CheckStopAsync(IServiceProvider services, INode caller, Func<Task> stop)
    {
        string address = services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.Single();
        await using HubConnection client = new HubConnectionBuilder().WithUrl($"{address}/chat").Build();
        await client.StartAsync();
        await caller.All.WaitForViewAsync(HasOffer);

        await stop();

        Assert.That(await services.GetRequiredService<TaskCompletionSource<bool>>().Task, Is.False, "offered when the connection closed");
    }

    private static bool HasOffer(GroupView view) => view.Members.Any(static member => member.Tags.Count > 0);

    private static IWebHostBuilder Configure(IWebHostBuilder web, InMemoryNetwork network, INode seed, bool mapsAtFirstRequest) => web
        .UseKestrel().UseUrls("http://127.0.0.1:0")
        .ConfigureServices(services =>
        {
            services.AddNodeGroups(options => WebNode.Configure(options, network, "chat", seed));
            services.AddSingleton(new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously));
            services.AddNodeGroupsServiceEndpoint("chat", "http://chat").AddSignalR();
        })
        .Configure(application =>
        {
            Lazy<Microsoft.AspNetCore.Http.RequestDelegate> hub = new(
                () => application.New().UseRouting().UseEndpoints(static routes => routes.MapHub<ChatHub>("/chat")).Build());
            application.Run(mapsAtFirstRequest ? request => hub.Value(request) : hub.Value);
        });

    internal sealed class ChatHub(INode node, TaskCompletionSource<bool> wasOffered) : Hub
    {
        public override Task OnDisconnectedAsync(Exception? exception)
        {
            wasOffered.TrySetResult(HasOffer(node.All.View));
            return Task.CompletedTask;
        }
    }
}
