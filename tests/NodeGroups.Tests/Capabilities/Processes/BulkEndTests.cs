using NodeGroups.Processes;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests.Processes;

/// <summary>The end of many children that start together, some of which are up.</summary>
internal sealed class BulkEndTests
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    [ThreadStatic]
    private static bool s_cancels;

    [Test]
    public async Task Cancel_should_not_end_children_on_the_thread_that_cancels()
    {
        await using SpawnFixture fixture = new();
        TaskCompletionSource hangs = new(TaskCreationOptions.RunContinuationsAsynchronously);
        bool killedByCanceller = false;
        Node parent = await fixture.StartWithAsync(new EndingLauncher(
            onKill: () => killedByCanceller |= s_cancels, inner: NodeLaunchers.InProcess(CreateHost(hangs))));
        using CancellationTokenSource cancellation = new();
        Task spawning = parent.SpawnAsync(new() { StartAction = "hang" }, cancellation.Token).AsTask();
        await hangs.Task.WaitAsync(fixture.Token);

        // On a thread without a context of the test, where what waits for the token could run at once.
        await Task.Run(() =>
        {
            s_cancels = true;
            cancellation.Cancel();
            s_cancels = false;
        });
        Assert.That(async () => await spawning, Throws.InstanceOf<OperationCanceledException>());
        Assert.That(killedByCanceller, Is.False);
    }

    [Test]
    public async Task Failure_of_one_child_should_be_reported_without_waiting_for_the_others_to_stop()
    {
        await using SpawnFixture fixture = new();
        Bulk bulk = new("throw", ignoresStop: true);
        Node parent = await fixture.StartAsync(configure: bulk.Configure);
        Task spawning = parent.SpawnManyAsync(bulk.Children, fixture.Token).AsTask();
        await bulk.FirstIsUp.WaitAsync(fixture.Token);
        bulk.LetSecondContinue();
        Assert.That(async () => await spawning.WaitAsync(fixture.Token), Throws.InstanceOf<SpawnFailedException>());
        Assert.That(parent.Children, Is.Empty);
    }

    [Test]
    public async Task End_of_a_node_should_give_children_of_an_unfinished_bulk_no_more_than_its_own_limit()
    {
        await using SpawnFixture fixture = new();
        Bulk bulk = new("hang", ignoresStop: false);
        Node parent = await fixture.StartAsync(configure: bulk.Configure);
        Task spawning = parent.SpawnManyAsync(bulk.Children, fixture.Token).AsTask();
        await bulk.FirstIsUp.WaitAsync(fixture.Token);
        Assert.That(parent.Children, Has.Count.EqualTo(1));
        await parent.StopAsync(Long / 10).WaitAsync(fixture.Token);
        Assert.That(async () => await spawning, Throws.InstanceOf<ObjectDisposedException>());
        Assert.That(
            bulk.Received.Select(line => ParentMessageFormat.Instance.FromLine(line.TrimEnd('\n'))?.Grace)
                .OfType<TimeSpan>(),
            Has.Some.InRange(TimeSpan.Zero, Long / 20));
    }

    private static NodeHostOptions CreateHost(TaskCompletionSource hangs) => new()
    {
        StartActions =
        {
            ["hang"] = async (_, _, cancellationToken) =>
            {
                hangs.TrySetResult();
                await Task.Delay(Timeout.Infinite, cancellationToken);
            },
        },
    };

    /// <summary>Two children: one comes up; the other one waits, then does as wanted.</summary>
    private sealed class Bulk(string second, bool ignoresStop)
    {
        private readonly TaskCompletionSource _secondMayContinue =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        private readonly TaskCompletionSource _firstIsUp = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task FirstIsUp => _firstIsUp.Task;

        public List<string> Received { get; } = [];

        public NodeProcessOptions[] Children { get; } =
            [new() { StopGrace = Long }, new() { StopGrace = Long, StartAction = second, StartTimeout = Long }];

        public void LetSecondContinue() => _secondMayContinue.SetResult();

        public void Configure(NodeOptions options)
        {
            NodeHostOptions host = new();
            host.StartActions["throw"] = async (_, _, _) =>
            {
                await _secondMayContinue.Task;
                throw new InvalidOperationException("no stock");
            };
            host.StartActions["hang"] = async (_, _, cancellationToken) =>
                await Task.Delay(Timeout.Infinite, cancellationToken);
            options.Processes.Launcher =
                new RecordingLauncher(Received, NodeLaunchers.InProcess(host), ignoresStop ? WithoutStop : null);
            options.LoggerFactory = new FakeLoggers(line =>
            {
                if (line.Contains("started at", StringComparison.Ordinal))
                {
                    _firstIsUp.TrySetResult();
                }
            });
        }

        private static string WithoutStop(string line) =>
            ParentMessageFormat.Instance.FromLine(line.TrimEnd('\n')) is { Grace: not null } ? "\n" : line;
    }
}
