using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests;

/// <summary>Sources of seed nodes that work, and such that do not.</summary>
internal sealed class SeedSourceTests
{
    private const int NoSeedsFound = 1033;
    private const int Suppressed = 1041;

    [Test]
    public async Task Node_should_join_through_an_address_that_a_source_finds_at_its_second_attempt()
    {
        using FakeLoggers logs = new();
        await using MemoryCluster cluster = new();
        Node first = await cluster.StartAsync("first");
        int calls = 0;
        Node second = await cluster.StartAsync("second", options =>
        {
            options.Seeds.Clear();
            options.LoggerFactory = logs;
            options.SeedSources.Add(new Source(_ => ++calls == 1
                ? throw new InvalidOperationException("The registry is closed.")
                : new([first.Address, options.Listen])));
        });

        Assert.That(second.All.View.Members, Has.Count.EqualTo(2));
        await second.FlushLogAsync();
        Assert.That(
            logs.Warnings.Single(),
            Does.Contain("The node will retry. InvalidOperationException: The registry"));
    }

    [Test]
    public async Task Source_that_hangs_should_be_queried_again_but_not_without_end()
    {
        FakeTimeProvider time = new();
        using FakeLoggers logs = new();
        using SemaphoreSlim called = new(0);
        TaskCompletionSource<IReadOnlyList<NodeAddress>> never = new();
        SeedQuery query = new(
            new Source(_ =>
            {
                called.Release();
                return new(never.Task);
            }),
            time,
            logs.CreateLogger("test"));
        for (int i = 0; i < 6; i++)
        {
            Task running = query.RunAsync(CancellationToken.None);
            if (i < 4)
            {
                await called.WaitAsync();
            }

            time.Advance(TimeSpan.FromSeconds(5));
            await running;
        }

        Assert.That(called.CurrentCount, Is.Zero);
        Assert.That(query.Problem, Is.EqualTo("The source did not respond within 5 s."));
        Assert.That(logs.Warnings.Count(), Is.EqualTo(1), "the same problem is logged once");
    }

    [Test]
    public async Task Last_good_answer_should_stay_when_a_source_fails()
    {
        NodeAddress seed = new("10.0.0.5", 7400);
        Queue<IReadOnlyList<NodeAddress>> answers = new([[seed], [], null!]);
        using FakeLoggers logs = new();
        SeedQuery query = new(new Source(_ => new(answers.Dequeue())), TimeProvider.System, logs.CreateLogger("test"));
        while (answers.Count > 0)
        {
            await query.RunAsync(CancellationToken.None);
            Assert.That(query.Found, Is.EqualTo(new[] { seed }));
        }
    }

    [TestCase(typeof(InvalidOperationException))]
    [TestCase(typeof(TaskCanceledException))]
    public async Task Exception_of_a_source_should_be_logged_and_its_repetitions_counted(Type type)
    {
        Exception failure = (Exception)Activator.CreateInstance(type)!;
        FakeTimeProvider time = new();
        using AwaitedLog log = new();
        SeedQuery query = new(new Source(_ => throw failure), time, log);

        for (int i = 0; i < 4; i++)
        {
            await query.RunAsync(CancellationToken.None);
        }

        time.Advance(TimeSpan.FromMinutes(20));
        Assert.That((await log.FirstAsync(NoSeedsFound)).Exception, Is.SameAs(failure));
        Assert.That((await log.FirstAsync(Suppressed)).Message, Does.StartWith("Suppressed 3 similar messages"));
    }

    /// <param name="outcomes">One character for each minute: whether the source throws (x) or answers (.).</param>
    /// <param name="warnings">The expected number of warnings.</param>
    [TestCase("xxxxxxxxxxxxxxxxxxxxxxxxx", 1)]
    [TestCase("x..............x", 2)]
    [TestCase("x.x.x.x.x.x.x.x.x.x.x.x.x", 3)]
    [TestCase("x.xxxxxxxxxxxxxxxxxxxxxxx", 2)]
    public async Task Source_that_throws_should_cause_one_warning_for_each_outage(string outcomes, int warnings)
    {
        FakeTimeProvider time = new();
        using FakeLoggers logs = new();
        Queue<char> next = new(outcomes);
        Source source = new(_ => next.Dequeue() == 'x' ? throw new IOException() : new([new("10.0.0.5", 7400)]));
        SeedQuery query = new(source, time, logs.CreateLogger("test"));

        while (next.Count > 0)
        {
            await query.RunAsync(CancellationToken.None);
            time.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.That(logs.Warnings.Count(), Is.EqualTo(warnings));
    }

    [Test]
    public async Task Exceptions_of_a_source_after_its_timeout_should_be_logged_without_further_warnings()
    {
        IOException failure = new();
        TimeSpan flushDelay = TimeSpan.FromMinutes(20);
        WaitingTimes time = new();
        Channel<string> lines = Channel.CreateUnbounded<string>();
        using FakeLoggers logs = new(line => lines.Writer.TryWrite(line));
        TaskCompletionSource<IReadOnlyList<NodeAddress>> answer = new();
        SeedQuery query = new(new Source(_ => new(answer.Task)), time, logs.CreateLogger("test"));
        for (int i = 0; i < 2; i++)
        {
            Task running = query.RunAsync(CancellationToken.None);
            time.Advance(TimeSpan.FromSeconds(5));
            await running;
        }

        answer.SetException(failure);

        await lines.Reader.ReadAllAsync().Take(2).CountAsync().AsTask().OrTimeoutAsync();
        await time.Waits.ReadAllAsync().ContainsAsync(flushDelay).AsTask().OrTimeoutAsync();
        Assert.That(logs.Lines.LatestRecord.Exception, Is.SameAs(failure));
        time.Advance(flushDelay);
        Assert.That(logs.Lines.LatestRecord.Message, Does.StartWith("Suppressed 1 similar"));
        Assert.That(logs.Warnings, Has.Exactly(1).Items.And.All.Contains("did not respond"));
    }

    [Test]
    public async Task Source_that_the_shutdown_cancels_should_cause_no_warning()
    {
        using FakeLoggers logs = new();
        using CancellationTokenSource stopped = new();
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource<IReadOnlyList<NodeAddress>> answer = new();
        Source source = new(_ =>
        {
            started.SetResult();
            return new(answer.Task);
        });
        Task running = new SeedQuery(source, new FakeTimeProvider(), logs.CreateLogger("test")).RunAsync(stopped.Token);
        await started.Task;
        await stopped.CancelAsync();
        await Assert.ThatAsync(() => running, Throws.InstanceOf<OperationCanceledException>());

        // Without a synchronization context, all continuations run within this call.
        await Task.Run(() => answer.SetException(new IOException("Aborted.")));

        Assert.That(logs.Lines.Count, Is.Zero);
    }

    private sealed class Source(Func<CancellationToken, ValueTask<IReadOnlyList<NodeAddress>>> find) : ISeedSource
    {
        public ValueTask<IReadOnlyList<NodeAddress>> FindAsync(CancellationToken cancellationToken) =>
            find(cancellationToken);
    }
}
