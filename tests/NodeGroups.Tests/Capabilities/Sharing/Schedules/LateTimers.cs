namespace NodeGroups.Tests.Schedules;

/// <summary>Timers that fire on request, even after they were disposed, like a callback already on its way.</summary>
internal sealed class LateTimers : TimeProvider
{
    private Action? _callback;

    public void Fire() => _callback!();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        _callback = () => callback(state);
        return new Timer();
    }

    private sealed class Timer : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => true;

        public void Dispose()
        {
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
