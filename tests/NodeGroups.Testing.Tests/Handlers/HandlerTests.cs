using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Protocol;

namespace NodeGroups.Testing.Tests;

/// <summary>The handlers of <c>AddNodeGroupsHandler</c>, from the application's start to its stop.</summary>
internal sealed class HandlerTests
{
    private static readonly RpcMethod<string, string> s_plain = RpcMethod.Create<string, string>("plain");

    [Test]
    public Task Each_call_should_have_a_scope_that_outlasts_its_result() => TestCluster.RunAsync(1, static async cluster =>
    {
        RpcMethod<string, IEnumerable<string>> list = RpcMethod.Create<string, IEnumerable<string>>("list");
        RpcMethod<string, string> who = RpcMethod.Create<string, string>("who");
        RpcMethod<string, Nothing> tell = RpcMethod.Create<string, Nothing>("tell");
        RpcMethod<string, Nothing> sign = RpcMethod.Create<string, Nothing>("sign");
        INode caller = (await cluster.StartAsync("caller")).Node;
        TestHost server = await cluster.StartAsync("server", host => AddDesk(host)
            .AddNodeGroupsHandler(list, static (Desk desk, string _) => desk.ListLazily())
            .AddNodeGroupsHandler(who, static (Desk _, string _, CallContext call, CancellationToken _) => Task.FromResult($"{call.Caller}"))
            .AddNodeGroupsHandler(tell, static async (Desk desk, string text, CancellationToken stop) => { await desk.WriteAsync(text, stop); })
            .AddNodeGroupsHandler(sign, static (Desk desk, string _, CallContext call, CancellationToken stop) => desk.WriteAsync(call.Method, stop)));

        Assert.That(await caller.CallAsync(server.Address, Desk.Ask, "a"), Is.EqualTo("use 1"));
        Assert.That(await caller.CallAsync(server.Address, Desk.Ask, "b"), Is.EqualTo("use 1"));
        Assert.That(await caller.CallAsync(server.Address, list, ""), Is.EqualTo(["row"]));
        Assert.That(await caller.CallAsync(server.Address, who, ""), Is.EqualTo($"{caller.Id}"));
        await caller.CallAsync(server.Address, tell, "told");
        await caller.CallAsync(server.Address, sign, "");
        await Assert.ThatAsync(() => caller.CallAsync(server.Address, Desk.Ask, "bad").AsTask(), Throws.TypeOf<CallFailedException>());

        Assert.That(Desk.JournalOf(server), Is.EqualTo(["a", "b", "told", "sign", "bad"]));
        Assert.That(server.Get<List<string>>(), Has.Exactly(7).EqualTo("disposed"));
    });

    [Test]
    public Task Starting_application_should_serve_only_itself_and_keep_gossiped_calls() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost old = await cluster.StartAsync("old", static host => AddDesk(host));
        Task<TestHost> starting = cluster.StartAsync("new", static host =>
        {
            AddDesk(host).AddNodeGroups(static options =>
            {
                options.HandlerConcurrencyLimit = 1;
                options.HandlerQueueLimit = 2;
                options.Handle(s_plain, static (text, _, _) => ValueTask.FromResult(text));
            });
            Desk.WarmUp(host, seconds: 5);
        });
        await cluster.DelayAsync(Seconds(1));
        TestHost warming = cluster.Hosts[1];

        GroupReply<string> replies = await old.Node.All.CallAllAsync(Desk.Ask, "all");
        for (int i = 0; i < 10; i++)
        {
            await old.Node.All.CallAnyAsync(Desk.Ask, "any");
            await old.Node.All.GossipCallAsync(Desk.Ask, $"gossip {i}");
        }

        await warming.Node.CallAsync(warming.Address, Desk.Ask, "own");
        Assert.That(await old.Node.CallAsync(warming.Address, s_plain, "as before"), Is.EqualTo("as before"));
        Assert.That(replies.Single(static reply => !reply.HasValue).Error!.Reason, Is.EqualTo(CallResult.Busy));
        Assert.That(Desk.JournalOf(warming), Is.EqualTo(["own"]));

        await starting;
        await old.Node.CallAsync(warming.Address, Desk.Ask, "late");
        Assert.That(Desk.JournalOf(warming), Is.EqualTo(["own", "gossip 0", "gossip 1", "late"]));
        Assert.That(cluster.Transcript, Has.One.Contains("Too many calls are waiting for the application to start."));
    });

    [Test]
    public Task Gossiped_call_should_not_run_again_after_a_restart_unless_its_handler_is_in_the_options() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            List<bool> plainRuns = [];
            INode admin = (await cluster.StartAsync("admin")).Node;
            TestHost web = await cluster.StartAsync("web", host => AddDesk(host).AddNodeGroups(options => options.Handle(s_plain, (text, call, _) =>
            {
                plainRuns.Add(call.IsHistory);
                return ValueTask.FromResult(text);
            })));
            await admin.All.GossipCallAsync(Desk.Ask, "restart");
            await admin.All.GossipCallAsync(s_plain, "restart");
            await cluster.DelayAsync(Seconds(1));
            Assert.That(Desk.JournalOf(web), Is.EqualTo(["restart"]));

            await cluster.RestartAsync(web);
            await cluster.DelayAsync(Seconds(5));

            Assert.That(Desk.JournalOf(web), Is.Empty);
            Assert.That(plainRuns, Is.EqualTo([false, true]));
        });

    [Test]
    public Task Rolling_restart_should_lose_no_call() => TestCluster.RunManyAsync(Enumerable.Range(1, 3), static async cluster =>
    {
        INode caller = (await cluster.StartAsync("caller")).Node;
        TestHost[] servers = [await cluster.StartAsync("a", Configure), await cluster.StartAsync("b", Configure)];
        List<Task> calls = [];

        foreach (TestHost server in servers)
        {
            for (Task restarting = cluster.RestartAsync(server); !restarting.IsCompleted;)
            {
                calls.Add(caller.All.CallAnyAsync(Desk.Ask, "slow").AsTask());
                await cluster.DelayAsync(Seconds(0.1));
            }
        }

        await Task.WhenAll(calls);
        Assert.That(calls, Has.Count.GreaterThan(20));

        static void Configure(IHostApplicationBuilder host)
        {
            AddDesk(host);
            Desk.WarmUp(host, seconds: 2);
        }
    });

    private static IServiceCollection AddDesk(IHostApplicationBuilder host) =>
        Desk.AddTo(host).AddNodeGroupsHandler(Desk.Ask, static (Desk desk, string text, CancellationToken stop) => desk.WriteAsync(text, stop));
}
