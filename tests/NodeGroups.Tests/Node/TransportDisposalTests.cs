using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace NodeGroups.Tests;

/// <summary>Transports of the application whose disposal throws or hangs.</summary>
internal sealed class TransportDisposalTests
{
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

    private sealed class BadTransport(Func<ValueTask> dispose) : ITransportFactory, ITransport
    {
        private ITransport _inner = null!;

        public NodeAddress LocalAddress => _inner.LocalAddress;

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
