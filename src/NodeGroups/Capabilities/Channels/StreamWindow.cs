using NodeGroups.Protocol;

namespace NodeGroups.Channels;

/// <summary>Limits the unacknowledged bytes of a channel to one member. Not thread-safe.</summary>
/// <remarks>The application's calls wait behind these bytes, so the window shrinks at a short queue. That alone would
/// leave a slow link idle, on which one batch takes longer than that, and a long route, whose delay varies more. So up
/// to a batch for each millisecond of the round trip, a longer queue is tolerated.</remarks>
internal sealed class StreamWindow
{
    /// <summary>This is less than a full batch, so an unmeasured link sends full batches singly.</summary>
    private const int SmallestBytes = ChannelLimits.BatchBytes / 2;

    /// <summary>From this round trip on, the window limits the rate so much that a poll for each full batch is
    /// cheap.</summary>
    private static readonly TimeSpan s_longRoute = TimeSpan.FromMilliseconds(8);

    private readonly DelayBasedWindow _longQueue = new(SmallestBytes, SmallestBytes, ChannelLimits.BackpressureBytes);
    private readonly DelayBasedWindow _shortQueue = new(SmallestBytes, SmallestBytes, ChannelLimits.BackpressureBytes)
    {
        ToleratedDelay = TimeSpan.FromMilliseconds(4),
    };

    public int Bytes { get; private set; } = SmallestBytes;

    /// <summary>Gets the bytes after which a poll must follow. A poll behind a whole window would leave the link idle
    /// for a round trip. A long route can narrow so much that even a quarter takes longer than a stall.</summary>
    public int PollBytes => _longQueue.RoundTrip >= s_longRoute ? Math.Min(Bytes / 4, SmallestBytes) : Bytes / 4;

    public void OnReply(int measuredBytes, TimeSpan delay)
    {
        _shortQueue.OnReply(measuredBytes, delay);
        _longQueue.OnReply(measuredBytes, delay);
        long routeBytes = (long)_longQueue.RoundTrip!.Value.TotalMilliseconds * ChannelLimits.BatchBytes;
        Bytes = Math.Max(_shortQueue.Bytes, (int)Math.Min(_longQueue.Bytes, routeBytes));
    }

    public void Shrink()
    {
        _shortQueue.Shrink();
        _longQueue.Shrink();
        Bytes = SmallestBytes;
    }
}
