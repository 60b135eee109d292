using Microsoft.Extensions.Time.Testing;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests;

/// <summary>Sources of seed nodes that work, and such that do not.</summary>
internal sealed class SeedSourceTests
{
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
            Does.Contain("correct the source. InvalidOperationException: The registry"));
    }

    [Test]
    public async Task Node_that_its_source_names_alone_should_start_a_cluster()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alone", options =>
        {
            options.JoinTimeout = TimeSpan.FromSeconds(1);
            options.SeedSources.Add(new Source(_ => new([options.Listen])));
        });
        Assert.That(node.All.View.Members, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Start_should_report_why_no_seed_node_was_found()
    {
        await using MemoryCluster cluster = new();
        JoinFailedException? failure = Assert.ThrowsAsync<JoinFailedException>(async () =>
            await cluster.StartAsync("alone", options =>
            {
                options.JoinTimeout = TimeSpan.FromMilliseconds(200);
                options.SeedsFile = "/nowhere/seeds";
                options.SeedSources.Add(new Source(_ => new([])));
                options.SeedSources.Add(new Source(_ => new([new NodeAddress("0.0.0.0", 7400)])));
            }));
        Assert.That(failure!.Message, Does.Contain(Path.GetFullPath("/nowhere/seeds"))
            .And.Contain("It found no address.").And.Contain("It found an address without a host or port."));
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
        Assert.That(query.Problem, Is.EqualTo("It did not answer within 5 s."));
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

    private sealed class Source(Func<CancellationToken, ValueTask<IReadOnlyList<NodeAddress>>> find) : ISeedSource
    {
        public ValueTask<IReadOnlyList<NodeAddress>> FindAsync(CancellationToken cancellationToken) =>
            find(cancellationToken);
    }
}
