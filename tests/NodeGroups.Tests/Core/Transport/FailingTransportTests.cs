using System.Buffers;
using System.Runtime.CompilerServices;

namespace NodeGroups.Tests.Transport;

/// <summary>A transport of the application that fails costs what it was about to bring, and nothing that comes
/// later.</summary>
internal sealed class FailingTransportTests
{
    private const int ReceiveFailed = 1002;
    private const int BadFrame = 1410;

    [TestCase(true)]
    [TestCase(false)]
    public async Task Node_should_receive_again_after_a_frame_or_a_stream_that_fails(bool failsByFrame)
    {
        await using MemoryCluster cluster = new();
        Node sound = await cluster.StartAsync("sound");
        FailingNetwork network = new(cluster.Network, failsByFrame);
        Node node = await cluster.StartAsync("failing", options => options.TransportFactory = network);
        using IDisposable served = node.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));
        network.Fail();
        await network.HasFailed.WaitAsync(cluster.Token);
        CallOptions patient = CallOptions.Default with { Timeout = TimeSpan.FromMinutes(1) };
        Assert.That(await sound.CallAsync(node.Address, Methods.Echo, 7, patient, cluster.Token), Is.EqualTo(7));
    }

    [Test]
    public async Task Node_should_log_the_exception_of_a_frame_or_a_stream([Values] bool failsByFrame)
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        await cluster.StartAsync("sound");
        FailingNetwork network = new(cluster.Network, failsByFrame);
        await cluster.StartAsync(
            "failing", options => (options.TransportFactory, options.LoggerFactory) = (network, log));

        network.Fail();

        AwaitedLog.Line line = await log.FirstAsync(failsByFrame ? BadFrame : ReceiveFailed);
        Assert.That(line.Exception, Is.TypeOf<InvalidOperationException>());
    }

    private sealed class FailingNetwork(InMemoryNetwork network, bool failsByFrame) : ITransportFactory
    {
        private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _fails;

        public Task HasFailed => _failed.Task;

        public void Fail() => Volatile.Write(ref _fails, 1);

        public async ValueTask<ITransport> OpenAsync(
            TransportContext context, CancellationToken cancellationToken = default) =>
            new FailingTransport(this, await network.OpenAsync(context, cancellationToken));

        private sealed class FailingTransport(FailingNetwork owner, ITransport inner) : ITransport
        {
            public NodeAddress LocalAddress => inner.LocalAddress;

            public ValueTask DisposeAsync() => inner.DisposeAsync();

            public ValueTask SendAsync(
                NodeAddress to, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken = default) =>
                inner.SendAsync(to, frame, cancellationToken);

            public async IAsyncEnumerable<ReceivedFrame> ReceiveAllAsync(
                [EnumeratorCancellation] CancellationToken cancellationToken = default)
            {
                await foreach (ReceivedFrame frame in inner.ReceiveAllAsync(cancellationToken))
                {
                    yield return frame;
                    if (Interlocked.Exchange(ref owner._fails, 0) == 1)
                    {
                        owner._failed.SetResult();
                        yield return owner.Fails() ? throw new InvalidOperationException() : Broken(frame);
                    }
                }
            }

            private static ReceivedFrame Broken(ReceivedFrame frame) => frame with { Frame = new Unreadable().Memory };
        }

        private bool Fails() => !failsByFrame;
    }

    /// <summary>Memory that throws when it is read.</summary>
    private sealed class Unreadable : MemoryManager<byte>
    {
        public override Memory<byte> Memory => CreateMemory(64);

        public override Span<byte> GetSpan() => throw new InvalidOperationException();

        public override MemoryHandle Pin(int elementIndex = 0) => throw new InvalidOperationException();

        public override void Unpin()
        {
        }

        protected override void Dispose(bool disposing)
        {
        }
    }
}
