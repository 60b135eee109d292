using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Tests.Transport;
using NodeGroups.Tests.Values;

namespace NodeGroups.Tests.Services;

/// <summary>A service that fails is set up again by itself.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class FailedServiceTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly Channel<string> _announced = Channel.CreateUnbounded<string>();

    [Test]
    public async Task Service_that_fails_on_a_member_that_joins_later_should_be_tried_again_with_growing_pauses()
    {
        await using MemoryCluster cluster = new();
        using FakeLoggers loggers = new(Announce);
        Node first = await cluster.StartAsync("first");
        first.Catalogue.Offer("test", (_, _) => ValueTask.CompletedTask);
        await first.All.ActivateServiceAsync("test", default, cluster.Token);
        int runs = 0;
        TaskCompletionSource active = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await cluster.StartAsync("second", options =>
        {
            Observe(options, loggers);
            options.Services.Add("test", (_, _) =>
            {
                if (++runs <= 3)
                {
                    throw new InvalidOperationException("no database yet");
                }

                active.SetResult();
                return ValueTask.CompletedTask;
            });
        });

        foreach (int seconds in new[] { 1, 2, 4 })
        {
            TimeSpan pause = TimeSpan.FromSeconds(seconds);
            Assert.That(await _announced.Reader.ReadAsync(cluster.Token), Does.Contain($"in {pause}"));
            _time.Advance(pause);
        }

        await active.Task.WaitAsync(cluster.Token);
    }

    [Test]
    public async Task Set_up_that_hangs_should_be_tried_again_when_it_has_ended()
    {
        await using MemoryCluster cluster = new();
        using FakeLoggers loggers = new(Announce);
        Node node = await cluster.StartAsync("alpha", options => Observe(options, loggers));
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource active = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource mayEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Catalogue.Offer("test", async (_, _) =>
        {
            if (begun.TrySetResult())
            {
                await mayEnd.Task;
                return;
            }

            Assert.That(mayEnd.Task.IsCompleted, Is.True, "no two at a time");
            active.SetResult();
        });
        Task<GroupReply<bool>> activating = node.All.ActivateServiceAsync("test", default, cluster.Token).AsTask();
        await begun.Task.WaitAsync(cluster.Token);
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.That((await activating).Single().Error?.Reason, Is.EqualTo(CallResult.HandlerFailed));
        Assert.That(await _announced.Reader.ReadAsync(cluster.Token), Does.Contain("timed out and is still running"));

        mayEnd.SetResult();
        Assert.That(await _announced.Reader.ReadAsync(cluster.Token), Does.Contain("will be retried"));
        _time.Advance(TimeSpan.FromSeconds(1));

        await active.Task.WaitAsync(cluster.Token);
    }

    [Test]
    public async Task Exceptions_that_throw_when_they_are_read_should_be_reported_by_their_type()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        node.Catalogue.Offer("factory", (_, _) => throw new MuteException());
        node.Catalogue.Offer("action", (context, _) =>
        {
            context.OnRemoved(() => throw new MuteException());
            return ValueTask.CompletedTask;
        });

        GroupReply<bool> failed = await node.All.ActivateServiceAsync("factory", default, cluster.Token);
        await node.All.ActivateServiceAsync("action", default, cluster.Token);
        GroupReply<bool> removed = await node.All.RemoveServiceAsync("action", cluster.Token);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(failed.Single().Error?.Message, Does.Contain(nameof(MuteException)));
            Assert.That(removed.Results, Is.EqualTo(new[] { true }));
            Assert.That(node.Catalogue.Active.Single().Error, Is.EqualTo(nameof(MuteException)));
        }
    }

    [Test]
    public async Task Actions_of_a_removal_should_all_run_though_one_finds_no_memory()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        bool hasRun = false;
        node.Catalogue.Offer("test", (context, _) =>
        {
            context.OnRemoved(() =>
            {
                hasRun = true;
                return ValueTask.CompletedTask;
            });
            context.OnRemoved(() => throw Throwing.Make("memory"));
            return ValueTask.CompletedTask;
        });
        await node.All.ActivateServiceAsync("test", default, cluster.Token);
        await node.All.RemoveServiceAsync("test", cluster.Token);
        Assert.That(hasRun, Is.True);
    }

    [Test]
    public async Task Callback_that_throws_at_the_end_of_the_time_should_do_no_harm()
    {
        await using MemoryCluster cluster = new();
        using FakeLoggers loggers = new(Announce);
        Node node = await cluster.StartAsync("alpha", options => Observe(options, loggers));
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Catalogue.Offer("test", async (_, token) =>
        {
            token.Register(() => throw new MuteException());
            begun.TrySetResult();
            await Task.Delay(Timeout.Infinite, token);
        });
        Task<GroupReply<bool>> activating = node.All.ActivateServiceAsync("test", default, cluster.Token).AsTask();
        await begun.Task.WaitAsync(cluster.Token);

        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.That((await activating).Single().Error?.Message, Does.Contain(nameof(TimeoutException)));
        while (!(await _announced.Reader.ReadAsync(cluster.Token))
            .Contains("cancellation callback", StringComparison.Ordinal))
        {
            // It may be announced first that the service is set up again.
        }
    }

    private void Observe(NodeOptions options, FakeLoggers loggers)
    {
        options.TimeProvider = _time;
        options.LoggerFactory = loggers;
    }

    private void Announce(string line)
    {
        string[] parts = ["will be retried", "timed out and is still running", "cancellation callback"];
        if (parts.Any(part => line.Contains(part, StringComparison.Ordinal)))
        {
            _announced.Writer.TryWrite(line);
        }
    }
}
