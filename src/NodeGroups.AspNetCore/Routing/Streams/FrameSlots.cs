using System.Diagnostics.CodeAnalysis;

namespace NodeGroups.Routing;

/// <summary>Limits the unacknowledged large frames of a <see cref="HopLink"/>. Thread-safe.</summary>
/// <remarks>A channel is one queue. Further large frames wait in their streams, so that a small request does not wait
/// behind all downloads.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore's wait handle is never used.")]
internal sealed class FrameSlots(TimeProvider time)
{
    public const int Fewest = 8;

    private const int Most = 48;

    /// <summary>The link gets further slots while frames are acknowledged within this time.</summary>
    private static readonly TimeSpan s_toleratedDelay = TimeSpan.FromMilliseconds(10);

    private readonly Lock _lock = new();
    private readonly SemaphoreSlim _free = new(Fewest);

    /// <summary>The timestamps of the frames in flight.</summary>
    private readonly Queue<long> _taken = [];
    private int _count = Fewest;

    /// <summary>Waits until a large frame may be sent.</summary>
    /// <returns>False if the stream was aborted first.</returns>
    public async ValueTask<bool> TakeAsync(CancellationToken aborted)
    {
        Task waiting = _free.WaitAsync(aborted);
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (waiting.IsCompletedSuccessfully)
        {
            lock (_lock)
            {
                _taken.Enqueue(time.GetTimestamp());
            }
        }

        return waiting.IsCompletedSuccessfully;
    }

    public void OnAcknowledged()
    {
        lock (_lock)
        {
            // The acknowledgement can be for a frame of an earlier link.
            if (!_taken.TryDequeue(out long sentAt))
            {
                return;
            }

            int before = _count;
            _count = Math.Clamp(before + (time.GetElapsedTime(sentAt) < s_toleratedDelay ? 1 : -1), Fewest, Most);
            if (_count >= before)
            {
                _free.Release(1 + _count - before);
            }
        }
    }
}
