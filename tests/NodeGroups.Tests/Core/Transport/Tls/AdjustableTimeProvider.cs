namespace NodeGroups.Tests.Transport;

/// <summary>A clock whose date is set ahead, while its timestamps and timers go on as before.</summary>
/// <param name="clock">The clock; null for the system's.</param>
internal sealed class AdjustableTimeProvider(TimeProvider? clock = null) : TimeProvider
{
    private readonly TimeProvider _clock = clock ?? System;

    public TimeSpan Ahead { get; set; }

    public override long TimestampFrequency => _clock.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => _clock.GetUtcNow() + Ahead;

    public override long GetTimestamp() => _clock.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        _clock.CreateTimer(callback, state, dueTime, period);
}
