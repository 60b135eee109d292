using System.Collections.Concurrent;
using System.Diagnostics;
using NodeGroups;
using NodeGroups.Protocol;

namespace Cluster.Links;

/// <summary>
/// A TCP transport with limited upload bandwidth. It delays each frame until a link of that speed would have sent it,
/// which needs no administrator rights.
/// </summary>
/// <remarks>The queue has no limit, so it suits only a publisher that waits for its messages to arrive. The
/// benchmarks compile this file, too.</remarks>
internal sealed class LimitedTransport : ITransport
{
    /// <summary>
    /// A thread can wait only for whole milliseconds. So a frame that is due within half a millisecond is sent at once,
    /// but still delays the frames behind it.
    /// </summary>
    private static readonly TimeSpan s_tolerance = TimeSpan.FromMilliseconds(0.5);

    private readonly Lock _lock = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly BlockingCollection<HeldFrame> _queue = [];
    private readonly CancellationTokenSource _closing = new();
    private readonly ITransport _inner;
    private readonly UploadSchedule _schedule;
    private readonly Task _sender;
    private int _held;

    private LimitedTransport(ITransport inner, long bytesPerSecond)
    {
        _inner = inner;
        _schedule = new UploadSchedule(bytesPerSecond);

        // A timer is too coarse for the few milliseconds of a frame.
        _sender = Task.Factory.StartNew(
            SendHeldFrames, _closing.Token, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    public NodeAddress LocalAddress => _inner.LocalAddress;

    public ValueTask SendAsync(NodeAddress to, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken = default)
    {
        lock (_lock)
        {
            TimeSpan now = _clock.Elapsed;
            TimeSpan due = _schedule.Add(frame.Length, now);
            bool mustWait = Volatile.Read(ref _held) > 0 || due - now >= s_tolerance;
            if (mustWait && !FrameHeader.IsMembership(frame.Span))
            {
                Interlocked.Increment(ref _held);
                _queue.Add(new HeldFrame(to, frame.ToArray(), due), cancellationToken);
                return ValueTask.CompletedTask;
            }
        }

        return _inner.SendAsync(to, frame, cancellationToken);
    }

    public IAsyncEnumerable<ReceivedFrame> ReceiveAllAsync(CancellationToken cancellationToken = default) =>
        _inner.ReceiveAllAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _sender.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _inner.DisposeAsync();
        _queue.Dispose();
        _closing.Dispose();
    }

    private void SendHeldFrames()
    {
        foreach (HeldFrame frame in _queue.GetConsumingEnumerable(_closing.Token))
        {
            TimeSpan wait = frame.Due - _clock.Elapsed;
            if (wait >= s_tolerance)
            {
                _closing.Token.WaitHandle.WaitOne(wait + s_tolerance);
                _closing.Token.ThrowIfCancellationRequested();
            }

            _inner.SendAsync(frame.To, frame.Bytes, _closing.Token).AsTask().GetAwaiter().GetResult();
            Interlocked.Decrement(ref _held);
        }
    }

    /// <summary>Gives each node an upload of its own.</summary>
    public sealed class Factory(long bytesPerSecond) : ITransportFactory
    {
        public async ValueTask<ITransport> OpenAsync(
            TransportContext context, CancellationToken cancellationToken = default) =>
            new LimitedTransport(await TcpTransportFactory.Instance.OpenAsync(context, cancellationToken), bytesPerSecond);
    }

    private readonly record struct HeldFrame(NodeAddress To, byte[] Bytes, TimeSpan Due);
}
