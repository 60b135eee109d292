using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;
using Microsoft.Extensions.Hosting;
using NodeGroups.Channels;

namespace NodeGroups.SignalR.Tests;

/// <summary>Wrong registrations, wrong arguments and damaged notes.</summary>
internal sealed class BadInputTests
{
    [Test]
    public async Task Host_without_a_node_should_not_start()
    {
        using IHost host = Build(static services => services.AddSignalR().AddNodeGroups());

        await Assert.ThatAsync(
            () => host.StartAsync(), Throws.InvalidOperationException.With.Message.Contains("Services.AddNodeGroups("));
    }

    [Test]
    public async Task Host_with_a_second_backplane_should_not_start([Values] bool isFirst)
    {
        using IHost host = Build(services =>
        {
            services.AddNodeGroups(static _ => { }).AddSignalR().AddNodeGroups().AddNodeGroups();
            services.Insert(
                isFirst ? 0 : services.Count,
                ServiceDescriptor.Singleton(typeof(HubLifetimeManager<>), typeof(OtherBackplane<>)));
        });

        await Assert.ThatAsync(
            () => host.StartAsync(), Throws.InvalidOperationException.With.Message.Contains("two backplanes"));
    }

    [Test]
    public async Task Sends_before_the_start_should_wait_for_it_and_keep_their_order()
    {
        await using Farm farm = await new Farm().StartManyAsync(1);
        Client client = await farm.ConnectAsync(farm[0]);
        ServiceCollection services = [];
        services.AddLogging().AddNodeGroups(options => options.Seeds.Add(farm[0].Node.Address));

        // The first send starts the node, which must not succeed before the test lets it.
        services.AddNodeGroups(static options => options.MinimumMembers = 3);
        services.AddSignalR().AddNodeGroups();
        await using ServiceProvider worker = services.BuildServiceProvider();
        IClientProxy all = worker.GetRequiredService<IHubContext<ChatHub>>().Clients.All;
        string[] texts = [.. Enumerable.Range(0, 100).Select(static i => $"{i}")];

        Task sending = Task.WhenAll(texts.Append(Client.End).Select(text => all.SendAsync("Say", text)));
        Assert.That(sending.IsCompleted, Is.False);
        await farm.StartManyAsync(1);
        await worker.StartNodeAsync();

        await sending;
        Assert.That(await client.ReadToEndAsync(), Is.EqualTo(texts));
    }

    [Test]
    public async Task Send_or_connection_without_a_host_should_start_the_node([Values] bool isSend)
    {
        ServiceCollection services = [];
        services.AddLogging().AddNodeGroups(static _ => { }).AddSignalR().AddNodeGroups();
        await using ServiceProvider worker = services.BuildServiceProvider();

        HubLifetimeManager<ChatHub> manager = worker.GetRequiredService<HubLifetimeManager<ChatHub>>();
        await (isSend ? manager.SendAllAsync("Say", []) : manager.OnConnectedAsync(new StandIn("early")));

        Assert.That(worker.GetRequiredService<INode>().WhenStartedAsync().IsCompletedSuccessfully, Is.True);
    }

    [Test]
    public async Task Wrong_send_should_throw_at_the_call_and_reach_no_one()
    {
        await using Farm farm = await new Farm().StartManyAsync(2);
        Client[] clients = [await farm.ConnectAsync(farm[0]), await farm.ConnectAsync(farm[1])];
        HubLifetimeManager<ChatHub> manager = farm[0].Manager;

        Assert.That(() => manager.SendGroupAsync(null!, "Say", ["x"]), Throws.ArgumentNullException);
        Assert.That(() => manager.AddToGroupAsync(null!, "red"), Throws.ArgumentNullException);
        Assert.That(() => manager.SendAllAsync("Say", [typeof(int)]), Throws.TypeOf<NotSupportedException>());
        Assert.That(
            () => manager.SendAllAsync("Say", [new string('x', 5 << 20)]),
            Throws.ArgumentException.With.Message.Contains("8 MiB"));

        await manager.SendAllAsync("Say", [Client.End]);
        Assert.That(await Task.WhenAll(clients.Select(static client => client.ReadToEndAsync())), Is.All.Empty);
    }

    [Test]
    public async Task Damaged_notes_should_be_counted_and_logged_once_and_the_channel_should_go_on()
    {
        await using Farm farm = await new Farm().StartManyAsync(1);
        StandIn client = new("client");
        await farm[0].Manager.OnConnectedAsync(client);
        using MetricCollector<long> dropped = farm[0].Collect("dropped");
        await using Node other = await Node.StartAsync(new NodeOptions { Seeds = { farm[0].Node.Address } });
        await using INodeChannel channel =
            await other.OpenChannelAsync(HubChannel.NameFor(typeof(ChatHub).ToString()), new Deaf());
        byte[] whole = HubPacketWriter.Write(new Delivery(0, [RouteKey.All], [], [new("json", "{}\x1e"u8.ToArray())]));

        foreach (byte[] note in (byte[][])[[], [99], whole[..^1], whole])
        {
            await channel.SendAsync(channel.Members[0], note);
        }

        Assert.That(await client.Written.ReadAsync(), Is.EqualTo("{}"));
        Assert.That(dropped.GetMeasurementSnapshot().EvaluateAsCounter(), Is.EqualTo(3));
        Assert.That(farm[0].Events.Count(static id => id == 1820), Is.EqualTo(1));
    }

    private static IHost Build(Action<IServiceCollection> configure)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        configure(builder.Services);
        return builder.Build();
    }

    private sealed class OtherBackplane<THub>() : DefaultHubLifetimeManager<THub>(null!)
        where THub : Hub;

    private sealed class Deaf : IChannelReceiver
    {
        public void OnMessage(Member sender, ReadOnlyMemory<byte> message)
        {
        }

        public void OnGap(Member sender)
        {
        }

        public void OnMemberLost(Member member)
        {
        }
    }
}
