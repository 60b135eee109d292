using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Owners;
using NodeGroups.Processes;

namespace NodeGroups.Tests.Owners;

internal sealed class OwnerExtensionsTests
{
    private static readonly RpcMethod<string, string> s_name = RpcMethod.Create<string, string>("name");

    [Test]
    public async Task Call_should_reach_the_owner_from_outside_the_group()
    {
        InMemoryNetwork network = new();
        await using Node caller = await StartAsync(network, "caller");
        await Assert.ThatAsync(
            async () => await caller.CallOwnerAsync("workers", "key", s_name, ""),
            Throws.TypeOf<UnknownGroupException>());
        await using Node one = await StartAsync(network, "one", caller);
        await using Node two = await StartAsync(network, "two", caller);
        await one.JoinAsync("workers");
        await two.JoinAsync("workers");
        await caller.All.WaitForViewAsync(view => view.Members.Count(member => member.Groups.Count > 0) == 2);
        GroupView workers = await caller.Groups.Find("workers")!.WaitForMembersAsync(2);

        foreach (string key in Enumerable.Range(0, 20).Select(i => $"key-{i}"))
        {
            Assert.That(
                await caller.CallOwnerAsync("workers", key, s_name, ""), Is.EqualTo(workers.FindOwner(key)!.Name));
        }
    }

    [Test]
    public async Task Bad_arguments_should_be_refused_before_the_node_joins()
    {
        await using Node node = await StartAsync(new InMemoryNetwork(), "one");
        OwnerOptions none = new() { MinimumMembers = 0 };

        using (Assert.EnterMultipleScope())
        {
            Assert.That(() => node.RunOnOneAsync("all", WaitAsync), Throws.ArgumentException);
            Assert.That(() => node.RunOnOneAsync("one", WaitAsync, none), Throws.TypeOf<ArgumentOutOfRangeException>());
            Assert.That(
                () => node.RunOwnedAsync("one", [null!], (_, stop) => WaitAsync(stop)), Throws.ArgumentException);
            Assert.That(
                () => node.RunOnOneAsync("one", WaitAsync, new OwnerOptions { HandOverTimeout = TimeSpan.Zero }),
                Throws.TypeOf<ArgumentOutOfRangeException>());
            Assert.That(() => node.RunOnOneAsync("nodegroups.flag.starting", WaitAsync), Throws.ArgumentException);
            Assert.That(node.Groups.Find("one"), Is.Null);
        }
    }

    [Test]
    public async Task Second_work_in_a_group_should_be_refused_and_an_abort_should_end_the_first()
    {
        await using Node node = await StartAsync(new InMemoryNetwork(), "one");
        Task[] both = [node.RunOnOneAsync("report", WaitAsync), node.RunOnOneAsync("report", WaitAsync)];

        Task refused = await Task.WhenAny(both);
        await Assert.ThatAsync(() => refused, Throws.InvalidOperationException.With.Message.Contains("already runs"));
        Assert.That(node.Groups.Get("report").Workers.Contains(node.Id));

        node.Abort();
        await both.Single(task => task != refused);
    }

    [Test]
    public void Hosted_services_should_need_a_node_and_a_name_of_their_own()
    {
        IServiceCollection services = new ServiceCollection().AddHostedServiceOnOne<BackgroundService>("report");
        using ServiceProvider provider = services.BuildServiceProvider();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(
                () => services.AddHostedServiceOnOne<IHostedService>("report"), Throws.InvalidOperationException);
            Assert.That(() => services.AddHostedServiceOnOne<IHostedService>("all"), Throws.ArgumentException);
            Assert.That(
                provider.GetServices<IHostedService>,
                Throws.InvalidOperationException.With.Message.Contains("AddNodeGroups"));
        }
    }

    [Test]
    public async Task Work_should_run_on_a_fake_and_end_before_it_leaves()
    {
        Member self = new(new NodeId(0, 1), "fake", NodeAddress.Loopback(1), MemberStatus.Alive, 0, []);
        GroupView view = new("report", 1, [self]);
        Channel<GroupViewChange> changes = Channel.CreateUnbounded<GroupViewChange>();
        changes.Writer.TryWrite(new GroupViewChange(view, [self], [], []));
        List<string> steps = [];
        IGroup group = Fake.Create<IGroup>(member => member switch
        {
            "get_Name" => view.Group,
            "get_View" => view,
            nameof(IGroup.WatchAsync) => changes.Reader.ReadAllAsync(),
            nameof(IGroup.DisposeAsync) => Leave(),
            _ => throw new NotSupportedException(member),
        });
        INode node = Fake.Create<INode>(member => member == "get_Id" ? self.Id : new ValueTask<IGroup>(group));

        await node.RunOnOneAsync("report", async stop =>
        {
            changes.Writer.Complete();
            await WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            steps.Add("ended");
        });

        Assert.That(steps, Is.EqualTo(["ended", "left"]));

        object Leave()
        {
            steps.Add("left");
            return default(ValueTask);
        }
    }

    [Test]
    public async Task Wrapper_of_a_node_should_become_a_worker()
    {
        await using Node node = await StartAsync(new InMemoryNetwork(), "one");
        IGroup group = await node.JoinAsync("report");
        INode wrapper = Fake.Create<INode>(
            member => member == "get_Id" ? node.Id : node.JoinAsync("report").Preserve());
        using CancellationTokenSource end = new();

        Task running = wrapper.RunOnOneAsync("report", WaitAsync, cancellationToken: end.Token);
        await group.WaitForViewAsync(view => view.Workers.Contains(node.Id));
        await end.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        Assert.That(group.View.Workers.Members, Is.Empty);
    }

    [Test]
    public async Task Stand_alone_host_should_own_no_keys_during_its_start_action()
    {
        InMemoryNetwork network = new();
        await using Node first = await StartAsync(network, "first");
        string[] keys = [.. Enumerable.Range(0, 100).Select(i => $"key-{i}")];
        TaskCompletionSource mayStart = new(TaskCreationOptions.RunContinuationsAsynchronously);
        NodeHostOptions host = new()
        {
            Configure = options =>
            {
                options.TransportFactory = network;
                options.Seeds.Add(first.Address);
            },
            OnStart = async (_, token) => await mayStart.Task.WaitAsync(token),
            Output = TextWriter.Null,
            Error = TextWriter.Null,
        };
        using CancellationTokenSource end = new();

        Task<int> running = NodeHost.RunAsync([], host, end.Token);
        GroupView starting = await first.All.WaitForMembersAsync(2);
        mayStart.SetResult();
        await first.All.WaitForViewAsync(view => keys.Any(key => view.FindOwner(key)!.Id != first.Id));
        await end.CancelAsync();
        await running;

        Assert.That(keys.Select(key => starting.FindOwner(key)!.Id), Is.All.EqualTo(first.Id));
    }

    private static Task WaitAsync(CancellationToken stop) => Task.Delay(Timeout.Infinite, stop);

    private static ValueTask<Node> StartAsync(InMemoryNetwork network, string name, Node? seed = null)
    {
        NodeOptions options = new() { Name = name, TransportFactory = network };
        options.Handle(s_name, (_, _, _) => ValueTask.FromResult(name));
        if (seed is not null)
        {
            options.Seeds.Add(seed.Address);
        }

        return Node.StartAsync(options);
    }

    /// <summary>Answers each member of an interface by its name.</summary>
    [SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it.")]
    public class Fake : DispatchProxy
    {
        private Func<string, object> _answer = null!;

        public static T Create<T>(Func<string, object> answer)
            where T : class
        {
            T fake = Create<T, Fake>();
            ((Fake)(object)fake)._answer = answer;
            return fake;
        }

        protected override object Invoke(MethodInfo? targetMethod, object?[]? args) => _answer(targetMethod!.Name);
    }
}
