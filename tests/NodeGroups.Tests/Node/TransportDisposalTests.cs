using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace NodeGroups.Tests;

/// <summary>Transports of the application whose disposal throws or hangs.</summary>
internal sealed class TransportDisposalTests
{
    private const int StopFailed = 1005;

    [Test]
    public async Task Disposal_that_throws_should_be_logged_and_the_stop_should_continue([Values] bool isAsynchronous)
    {
        IOException failure = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options =>
        {
            options.LoggerFactory = log;
            options.TransportFactory =
                new BadTransport(() => isAsynchronous ? ValueTask.FromException(failure) : throw failure);
        });
        Task reading = node.All.Subscribe(Methods.Numbers).CountAsync(cluster.Token).AsTask();

        await node.DisposeAsync();

        await Task.WhenAll(reading, node.Stopped).WaitAsync(cluster.Token);
        Assert.That((await log.FirstAsync(StopFailed)).Exception, Is.SameAs(failure));
    }

    [Test]
    public async Task Disposal_that_hangs_should_not_hold_a_host_whose_stop_is_overdue()
    {
        TaskCompletionSource disposal = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using AwaitedLog log = new();
        using IHost host = LoneHost.Create(log, services => services.AddNodeGroups(options =>
        {
            options.TimeProvider = new FakeTimeProvider();
            options.TransportFactory = new BadTransport(() => new ValueTask(disposal.Task));
        }));
        await host.StartAsync();

        try
        {
            await host.StopAsync(LoneHost.Overdue).OrTimeoutAsync();
        }
        finally
        {
            disposal.SetResult();
        }
    }

    [Test]
    public async Task Disposal_that_throws_after_its_time_limit_should_be_logged()
    {
        IOException failure = new();
        TaskCompletionSource disposal = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options =>
        {
            options.LoggerFactory = log;
            options.TransportFactory = new BadTransport(() => new ValueTask(disposal.Task));
        });
        await node.StopAsync(grace: TimeSpan.Zero);

        disposal.SetException(failure);

        Assert.That((await log.FirstAsync(StopFailed)).Exception, Is.SameAs(failure));
    }

    [Test]
    public async Task Disposal_that_throws_should_not_replace_the_cause_of_a_failed_startup()
    {
        IOException cause = new();
        IOException failure = new();
        using AwaitedLog log = new();
        NodeOptions options = new()
        {
            LoggerFactory = log,
            TransportFactory = new BadTransport(() => throw failure) { AddressFailure = cause },
        };

        await Assert.ThatAsync(async () => await Node.StartAsync(options), Throws.Exception.SameAs(cause));

        Assert.That((await log.FirstAsync(StopFailed)).Exception, Is.SameAs(failure));
    }

    private sealed class BadTransport(Func<ValueTask> dispose) : ITransportFactory, ITransport
    {
        private ITransport _inner = null!;

        public Exception? AddressFailure { get; init; }

        public NodeAddress LocalAddress => AddressFailure is null ? _inner.LocalAddress : throw AddressFailure;

        public async ValueTask<ITransport> OpenAsync(TransportContext context, CancellationToken cancellationToken)
        {
            _inner = await new InMemoryNetwork().OpenAsync(context, cancellationToken);
            return this;
        }

        public ValueTask SendAsync(NodeAddress to, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken) =>
            _inner.SendAsync(to, frame, cancellationToken);

        public IAsyncEnumerable<ReceivedFrame> ReceiveAllAsync(CancellationToken cancellationToken) =>
            _inner.ReceiveAllAsync(cancellationToken);

        public ValueTask DisposeAsync() => dispose();
    }
}
