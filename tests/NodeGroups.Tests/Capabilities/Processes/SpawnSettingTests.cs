using NodeGroups.Processes;

namespace NodeGroups.Tests.Processes;

/// <summary>Options of a spawn, and of the parent's spawning, whose effect no other test shows.</summary>
internal sealed class SpawnSettingTests
{
    [Test]
    public async Task Child_should_have_the_address_and_the_random_seed_of_its_options()
    {
        await using MemoryCluster cluster = new();
        Node parent = await cluster.StartAsync("parent");
        ulong seed = 0;
        NodeHostOptions host = new();
        host.StartActions["report"] = (node, _, _) =>
        {
            seed = ((Node)node).Runtime.Machine.Settings.RandomSeed;
            return default;
        };
        NodeProcessOptions options = new()
        {
            Launcher = NodeLaunchers.InProcess(host),
            StartAction = "report",
            Listen = new NodeAddress("annex", 7411),
            RandomSeed = 77,
        };

        NodeProcess child = await parent.SpawnAsync(options, cluster.Token);

        Assert.That((child.Address, seed), Is.EqualTo((new NodeAddress("annex", 7411), 77)));
    }

    [TestCase(null, 90)]
    [TestCase(40, 40)]
    public async Task Child_should_get_the_grace_of_its_options_unless_the_stop_has_one(int? seconds, int expected)
    {
        await using MemoryCluster cluster = new();
        Node parent = await cluster.StartAsync("parent");
        List<string> written = [];
        NodeProcessOptions options = new()
        {
            Launcher = new RecordingLauncher(written, NodeLaunchers.InProcess(new NodeHostOptions())),
            StopGrace = TimeSpan.FromSeconds(90),
        };
        NodeProcess child = await parent.SpawnAsync(options, cluster.Token);

        await child.StopAsync(seconds is null ? null : TimeSpan.FromSeconds(seconds.Value), cluster.Token);

        Assert.That(
            written.Select(line => ParentMessageFormat.Instance.FromLine(line.TrimEnd('\n'))?.Grace).OfType<TimeSpan>(),
            Is.EqualTo([TimeSpan.FromSeconds(expected)]));
    }

    [TestCase(1)]
    [TestCase(3)]
    public async Task As_many_children_should_start_at_a_time_as_the_limit_allows(int limit)
    {
        await using MemoryCluster cluster = new();
        CountingLauncher launcher = new(limit);
        Node parent = await cluster.StartAsync("parent", options =>
            (options.Processes.Launcher, options.Processes.SpawnConcurrencyLimit) = (launcher, limit));

        await parent.SpawnManyAsync(
            [.. Enumerable.Repeat(new NodeProcessOptions { StartAction = "count" }, 5)], cluster.Token);

        Assert.That(launcher.Most, Is.EqualTo(limit));
    }

    /// <summary>Counts the children between their launch and their start action, and holds the first ones until they
    /// are so many.</summary>
    private sealed class CountingLauncher(int together) : INodeLauncher
    {
        private readonly Lock _lock = new();
        private readonly TaskCompletionSource _together = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _starting;

        public int Most { get; private set; }

        public async ValueTask<LaunchedNode> LaunchAsync(
            NodeLaunch launch, CancellationToken cancellationToken = default)
        {
            Count(1);
            await _together.Task.WaitAsync(cancellationToken);
            NodeHostOptions host = new();
            host.StartActions["count"] = (_, _, _) =>
            {
                Count(-1);
                return default;
            };
            return await NodeLaunchers.InProcess(host).LaunchAsync(launch, cancellationToken);
        }

        private void Count(int change)
        {
            lock (_lock)
            {
                _starting += change;
                Most = Math.Max(Most, _starting);
                if (Most >= together)
                {
                    _together.TrySetResult();
                }
            }
        }
    }
}
