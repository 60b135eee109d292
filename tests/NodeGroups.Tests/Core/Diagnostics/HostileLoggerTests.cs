using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Diagnostics;

/// <summary>A logger of the application can neither stop a node nor hold it up.</summary>
internal sealed class HostileLoggerTests
{
    [Test]
    public async Task Node_should_run_and_end_as_usual_when_its_logger_throws()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = new Node[3];
        for (int i = 0; i < nodes.Length; i++)
        {
            nodes[i] = await cluster.StartAsync($"n{i}", options => options.LoggerFactory = new ThrowingLogger());
        }

        using IDisposable served = nodes[0].Handle(
            Methods.EchoText, ValueTask<string?> (string _, CallContext _, CancellationToken _) =>
                throw new InvalidOperationException());
        for (int i = 0; i < 30; i++)
        {
            GroupReply<string?> replies = await nodes[2].All.CallAllAsync(Methods.EchoText, "x", null, cluster.Token);
            Assert.That(replies.Find(nodes[0].Id)?.Error?.Reason, Is.EqualTo(CallResult.HandlerFailed));
        }

        await nodes[1].DisposeAsync();
        Assert.That(nodes[1].Stopped.IsCompletedSuccessfully);
        await nodes[0].All.WaitForViewAsync(view => view.Members.Count == 2, cluster.Token);
    }

    [Test]
    public async Task Node_should_serve_and_see_others_while_its_logger_blocks()
    {
        using ManualResetEventSlim released = new();
        await using MemoryCluster cluster = new();
        try
        {
            Node slow = await cluster.StartAsync(
                "slow", options => options.LoggerFactory = new BlockingLogger(released));
            using IDisposable served = slow.Handle(
                Methods.EchoText, ValueTask<string?> (string text, CallContext _, CancellationToken _) => new(text));
            Node other = await cluster.StartAsync("other");
            await slow.All.WaitForMembersAsync(2, cluster.Token);
            string? reply = await other.CallAsync(slow.Address, Methods.EchoText, "well", null, cluster.Token);
            await slow.DisposeAsync();
            Assert.That(reply, Is.EqualTo("well"));
        }
        finally
        {
            released.Set();
        }
    }

    [Test]
    public async Task Flush_should_wait_for_a_blocked_logger_longer_than_the_stop_does()
    {
        using ManualResetEventSlim released = new();
        await using MemoryCluster cluster = new();
        Node slow = await cluster.StartAsync("slow", options => options.LoggerFactory = new BlockingLogger(released));
        Task flushed = slow.FlushLogAsync();

        await slow.DisposeAsync();
        bool hasEndedEarly = flushed.IsCompleted;
        released.Set();

        await flushed.WaitAsync(cluster.Token);
        Assert.That(hasEndedEarly, Is.False);
    }

    [Test]
    public async Task Lines_that_were_not_written_should_be_counted_in_the_next_one()
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        TaskCompletionSource<string> counted = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using FirstLinesThrow loggers = new(2, counted);
        await using Node node = await Node.StartAsync(
            new NodeOptions { TransportFactory = new InMemoryNetwork(), LoggerFactory = loggers }, safety.Token);
        await node.JoinAsync("orders", cancellationToken: safety.Token);
        Assert.That(
            await counted.Task.WaitAsync(safety.Token),
            Does.Contain("2 log entries of this node were dropped, because the logger threw "
                + "InvalidOperationException."));
    }

    /// <summary>A factory that is its only logger.</summary>
    private abstract class OneLogger : ILoggerFactory, ILogger
    {
        public void AddProvider(ILoggerProvider provider)
        {
        }

        public ILogger CreateLogger(string categoryName) => this;

        public void Dispose()
        {
        }

        public virtual IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public virtual bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

        public abstract void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter);
    }

    private sealed class ThrowingLogger : OneLogger
    {
        public override IDisposable? BeginScope<TState>(TState state) => throw new InvalidOperationException();

        public override bool IsEnabled(LogLevel logLevel) => throw new InvalidOperationException();

        public override void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) => throw new InvalidOperationException();
    }

    private sealed class BlockingLogger(ManualResetEventSlim released) : OneLogger
    {
        public override void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) => released.Wait();
    }

    private sealed class FirstLinesThrow(int failures, TaskCompletionSource<string> counted) : OneLogger
    {
        private int _lines;

        public override void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (_lines++ < failures)
            {
                throw new InvalidOperationException();
            }

            if (eventId.Id == 1022)
            {
                counted.TrySetResult(formatter(state, exception));
            }
        }
    }
}
