using System.Runtime;
using System.Runtime.InteropServices;
using NodeGroups.Benchmarks.Backplanes;

namespace NodeGroups.Benchmarks.Carriers;

/// <summary>Sends numbered messages, or checks that they arrive once and in order.</summary>
/// <param name="carrier">The system that carries them.</param>
/// <param name="node">Its node; null for a broker's client.</param>
/// <param name="clock">A clock that all participants share, as processes do that of their machine.</param>
internal sealed class Participant(ICarrier carrier, INode? node, TimeProvider clock) : IParticipant
{
    public const int SmallestMessage = 16;

    private const int LatenciesLimit = 10_000;

    private readonly Lock _lock = new();
    private readonly List<double> _latencies = [];
    private (long Total, TaskCompletionSource? Reached) _goal;
    private string? _fault;
    private long _next;
    private TimeSpan _lastArrival;

    private TimeSpan Now => clock.GetElapsedTime(0);

    public static Participant OnNode(INode node, CarrierKind kind, TimeProvider clock) => new(
        kind == CarrierKind.Channel
            ? new ChannelCarrier(node)
            : new GossipCarrier(node, kind == CarrierKind.Auto ? "auto" : "broadcast"),
        node,
        clock);

    public Task OpenAsync(int participants, bool isSender) =>
        carrier.OpenAsync(participants, isSender ? null : OnMessage);

    public async Task<Sent> SendAsync(Series series)
    {
        TimeSpan start = Now;
        TimeSpan longestWait = TimeSpan.Zero;
        long count = 0;
        for (TimeSpan now = start; count < series.Count && now - start < series.Time; count++)
        {
            if (series.Interval > TimeSpan.Zero)
            {
                await WaitUntilAsync(start + (count * series.Interval));
            }

            byte[] message = new byte[series.Bytes];
            Header header = new(_next++, Now);
            MemoryMarshal.Write(message, header);
            await carrier.SendAsync(message);
            now = Now;
            longestWait = now - header.SentAt > longestWait ? now - header.SentAt : longestWait;
        }

        return new Sent(count, start, longestWait);
    }

    /// <exception cref="InvalidDataException">A message was missing, repeated or out of order.</exception>
    public async Task<Received> ReceiveAsync(long total)
    {
        TaskCompletionSource reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            _goal = (total, reached);
            CheckGoal();
        }

        await reached.Task;
        lock (_lock)
        {
            Received received = new(_lastArrival, _latencies.Median());
            _latencies.Clear();
            return received;
        }
    }

    public Task<Usage> GetUsageAsync()
    {
        NodeTotals totals = node?.GetStatus().Totals ?? new NodeTotals();
        return Task.FromResult(new Usage(
            Environment.CpuUsage.TotalTime, totals.BytesSent, totals.ProbesFailed, JitInfo.GetCompiledMethodCount()));
    }

    private Task WaitUntilAsync(TimeSpan due)
    {
        TimeSpan wait = TimeSpan.FromMilliseconds(Math.Max(0, Math.Ceiling((due - Now).TotalMilliseconds)));
        if (clock != TimeProvider.System)
        {
            return Task.Delay(wait, clock);
        }

        // A real timer is so coarse that messages would travel in pairs.
        Waiting.For(wait, CancellationToken.None);
        return Task.CompletedTask;
    }

    private void OnMessage(ReadOnlyMemory<byte> message)
    {
        Header header = MemoryMarshal.Read<Header>(message.Span);
        lock (_lock)
        {
            if (header.Number != _next)
            {
                _fault ??= $"Message {header.Number} has arrived in place of {_next}.";
            }

            _next++;
            _lastArrival = Now;
            if (_latencies.Count < LatenciesLimit)
            {
                _latencies.Add((_lastArrival - header.SentAt).TotalMilliseconds);
            }

            CheckGoal();
        }
    }

    private void CheckGoal()
    {
        if (_fault is not null)
        {
            _goal.Reached?.TrySetException(new InvalidDataException(_fault));
        }
        else if (_next == _goal.Total)
        {
            _goal.Reached?.TrySetResult();
        }
    }

    private readonly record struct Header(long Number, TimeSpan SentAt);
}
