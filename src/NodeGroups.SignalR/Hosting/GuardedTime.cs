using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;

namespace NodeGroups.SignalR;

/// <summary>The application's clock, with timers whose exceptions are logged instead of ending the process.</summary>
internal sealed partial class GuardedTime(TimeProvider clock, ILogger logger) : TimeProvider
{
    private readonly LoopGuard _guard = new(clock, (_, exception) => LogTimerFailed(logger, exception));

    public override TimeZoneInfo LocalTimeZone => clock.LocalTimeZone;

    public override long TimestampFrequency => clock.TimestampFrequency;

    public override long GetTimestamp() => clock.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        new GuardedTimer(clock, _guard, callback, state, dueTime, period);

    [LoggerMessage(1829, LogLevel.Error,
        "A timer of the SignalR backplane failed, and will run again. If the process ran out of memory, give it more "
        + "memory. Otherwise, report the exception.")]
    private static partial void LogTimerFailed(ILogger logger, Exception exception);
}
