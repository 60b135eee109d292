namespace NodeGroups.Tests.Processes;

/// <summary>Children in their parent's process: what they get from it, and how they end.</summary>
internal sealed class InProcessLauncherTests
{
    private static readonly GossipStrategy s_own = GossipStrategies.Custom("mine", GossipStrategies.Push().Create);

    private static NodeLaunch Launch => new("child", new NodeProcessOptions(), new NodeOptions());

    [Test]
    public void Null_launch_should_be_refused() => Assert.That(
        async () => await NodeLaunchers.InProcess().LaunchAsync(null!),
        Throws.ArgumentNullException.With.Property("ParamName").EqualTo("launch"));

    [Test]
    public void Cancelled_launch_should_start_no_child() => Assert.That(
        async () => await NodeLaunchers.InProcess().LaunchAsync(Launch, new CancellationToken(canceled: true)),
        Throws.InstanceOf<OperationCanceledException>());

    [Test]
    public async Task Disposed_child_should_have_exited_and_released_its_streams()
    {
        await using MemoryCluster cluster = new();
        LaunchedNode child = await NodeLaunchers.InProcess().LaunchAsync(Launch, cluster.Token);

        await child.DisposeAsync().AsTask().WaitAsync(cluster.Token);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(child.Exited.IsCompletedSuccessfully);
            Assert.That(() => child.Input.Write(new byte[1]), Throws.InvalidOperationException);
            Assert.That(() => child.Output.Read(new byte[1]), Throws.InvalidOperationException);
        }
    }

    [Test]
    public async Task Output_should_end_with_the_child()
    {
        await using MemoryCluster cluster = new();
        await using LaunchedNode child = await NodeLaunchers.InProcess().LaunchAsync(Launch, cluster.Token);
        using StreamReader output = new(child.Output, leaveOpen: true);

        child.Kill();

        Assert.That(await output.ReadToEndAsync(cluster.Token), Does.EndWith("nodegroups here\n"));
    }

    [Test]
    public async Task Child_that_is_killed_in_its_start_action_should_not_leave_in_order()
    {
        await using MemoryCluster cluster = new();
        using CancellationTokenSource spawn = new();
        TaskCompletionSource entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        NodeHostOptions host = new()
        {
            OnStart = async (_, token) =>
            {
                entered.SetResult();
                await Task.Delay(Timeout.Infinite, token);
            },
        };
        Node parent = await cluster.StartAsync("parent");
        NodeProcessOptions child = new() { Launcher = NodeLaunchers.InProcess(host) };
        Task spawning = parent.SpawnAsync(child, spawn.Token).AsTask();
        await entered.Task;
        await parent.All.WaitForMembersAsync(2, cluster.Token);
        Task<Member[]> failed = SpawnFixture.WatchFailuresAsync(parent, cluster.Token);

        await spawn.CancelAsync();

        Assert.That(await failed, Has.Length.EqualTo(1));
        Assert.That(() => spawning, Throws.InstanceOf<OperationCanceledException>());
    }

    [Test]
    public async Task Child_should_have_the_strategies_and_the_group_defaults_of_its_parent()
    {
        await using MemoryCluster cluster = new();
        GroupOptions? got = null;
        NodeHostOptions host = new()
        {
            OnStart = async (node, token) => got = (await node.JoinAsync("orders", null, token)).Options,
        };
        Node parent = await cluster.StartAsync("parent", options =>
        {
            options.Processes.Launcher = NodeLaunchers.InProcess(host);
            options.Strategies.Add(s_own);
            options.GroupDefaults = new GroupOptions { Strategy = s_own, Fanout = Fanout.Constant(5) };
        });

        await parent.SpawnAsync(cancellationToken: cluster.Token);

        Assert.That($"{got!.Strategy} {got.Fanout}", Is.EqualTo("mine 5"));
    }

    [Test]
    public async Task Child_should_refuse_to_start_in_a_group_whose_strategy_it_does_not_know()
    {
        await using MemoryCluster cluster = new();
        NodeHostOptions host = new() { Configure = static options => options.Strategies.Clear() };
        Node parent = await cluster.StartAsync("parent", static options => options.Strategies.Add(s_own));
        IGroup orders = await parent.JoinAsync("orders", new GroupOptions { Strategy = s_own }, cluster.Token);
        NodeProcessOptions child = new() { Launcher = NodeLaunchers.InProcess(host) };

        SpawnFailedException? failure =
            Assert.ThrowsAsync<SpawnFailedException>(async () => await orders.SpawnAsync(child, cluster.Token));

        Assert.That(failure!.Failure, Is.EqualTo(SpawnFailure.StartRefused));
        Assert.That(failure.ExitCode, Is.EqualTo(NodeExitCode.StartRefused));
        Assert.That(
            failure.Message,
            Does.Contain("The options of the group 'orders' are not valid: The gossip strategy 'mine' is not registered"));
    }

    [Test]
    public async Task Unforeseen_error_of_a_child_should_reach_its_parent()
    {
        await using MemoryCluster cluster = new();
        NodeHostOptions host = new()
        {
            Configure = static _ => throw new TypeInitializationException("Engine", new IOException("no descriptor")),
        };
        Node parent = await cluster.StartAsync("parent");
        NodeProcessOptions child = new() { Launcher = NodeLaunchers.InProcess(host) };

        SpawnFailedException? failure =
            Assert.ThrowsAsync<SpawnFailedException>(async () => await parent.SpawnAsync(child, cluster.Token));

        Assert.That(failure!.ExitCode, Is.EqualTo(NodeExitCode.Failure));
        Assert.That(failure.Message, Does.Contain("IOException: no descriptor"));
    }
}
