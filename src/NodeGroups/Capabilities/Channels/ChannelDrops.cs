namespace NodeGroups.Channels;

/// <summary>Counts the messages that a node's channels have dropped. Thread-safe.</summary>
internal sealed class ChannelDrops
{
    private long _unacked;
    private long _closed;

    /// <summary>Gets the number of messages that were not acknowledged in time.</summary>
    public long Unacked => Volatile.Read(ref _unacked);

    /// <summary>Gets the number of messages whose recipient had closed the channel.</summary>
    public long Closed => Volatile.Read(ref _closed);

    public void OnUnacked(int messages) => Interlocked.Add(ref _unacked, messages);

    public void OnClosed(int messages) => Interlocked.Add(ref _closed, messages);
}
