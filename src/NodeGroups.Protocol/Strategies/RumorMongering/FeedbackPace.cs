using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

internal struct FeedbackPace
{
    private MonotonicTime _forgottenAt;
    public static ulong ToStamp(MonotonicTime now) => (ulong)(now - MonotonicTime.Zero).TotalMilliseconds & 0xFFFFFF;
    public void Record(ulong stamp, MonotonicTime now) => _forgottenAt = MonotonicTime.Max(_forgottenAt, now + (8 * TimeSpan.FromMilliseconds(Math.Min(1000, (ToStamp(now) - stamp) & 0xFFFFFF))));
    public readonly TimeSpan Stretch(TimeSpan interval, MonotonicTime now) => TimeSpan.Max(interval, (_forgottenAt - now) / 8);
}
