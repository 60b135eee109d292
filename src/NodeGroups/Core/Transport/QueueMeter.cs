using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Measures a <see cref="SendQueue"/> by how fast it drains, which is what its link carries.</summary>
/// <param name="limit">The bytes that fit the queue.</param>
/// <param name="clock">The node's clock.</param>
internal sealed class QueueMeter(int limit, TimeProvider clock)
{
    private const double ShortSeconds = 0.25;

    /// <summary>Far less than the retention.</summary>
    private const double SafeSeconds = 4;

    /// <summary>A queue drains in whole chunks, so it shows no lower rate.</summary>
    private const double LowestRate = SendLane.LargestChunkBytes;

    /// <summary>What the buffers behind the queue may have to send before they take more.</summary>
    private const double BufferedBytes = 512 * 1024;

    /// <summary>For how many of its usual pauses a steady queue may stand.</summary>
    private const int SteadyPauses = 4;

    private static readonly TimeSpan s_shortestStall = TimeSpan.FromMilliseconds(200);

    private RecentBytes _lastSecond = new(TimeSpan.FromSeconds(1));

    /// <summary>The first reading since bytes have left; null if there has been none.</summary>
    private TimeSpan? _unmovedSince;

    /// <summary>How long the queue was last seen to stand between two chunks, which fades by a quarter with each one.</summary>
    private TimeSpan _usualPause;

    private TimeSpan Now => clock.GetElapsedTime(0);

    public void OnLeft(int bytes)
    {
        TimeSpan now = Now;
        _lastSecond.Add(bytes, now);
        _usualPause = TimeSpan.Max(0.75 * _usualPause, now - (_unmovedSince ?? now));
        _unmovedSince = null;
    }

    public QueueFill Read(long waiting)
    {
        if (waiting == 0)
        {
            _unmovedSince = null;
            return default;
        }

        // A frozen peer's buffers fill at the speed of its link, so it is soon told from one behind a thin link.
        double rate = Math.Max(_lastSecond.Sum, LowestRate);
        TimeSpan now = Now;
        TimeSpan pause = now - (_unmovedSince ??= now);
        bool isSteady = pause <= TimeSpan.Max(s_shortestStall, SteadyPauses * _usualPause);

        // The rest of the queue is for light publishers, and for calls.
        double safe = Math.Min(SafeSeconds * rate, limit / 3.0);
        double brief = Math.Max(ShortSeconds * rate, SendLane.LargestChunkBytes);
        return new QueueFill(waiting / brief, waiting / safe, isSteady, IsThin: TimeSpan.Max(pause, _usualPause) >= s_shortestStall)
        {
            Pause = pause,
            StandsStill = !isSteady && pause.TotalSeconds > BufferedBytes / rate,
        };
    }
}
