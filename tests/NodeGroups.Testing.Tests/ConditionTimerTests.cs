namespace NodeGroups.Testing.Tests;

/// <summary>When a cluster in real time checks its conditions.</summary>
public sealed class ConditionTimerTests
{
    [Test]
    public async Task No_check_should_be_due_while_a_condition_runs()
    {
        OneTimer timer = new();
        await using TestCluster cluster = new(new World(1, timer, new Transcript(() => TimeSpan.Zero)), TimeSpan.FromMilliseconds(10));
        List<bool> wasDue = [];
        using IDisposable condition = cluster.Always(() =>
        {
            wasDue.Add(timer.IsDue);
            return true;
        });

        timer.FireIfDue();
        timer.FireIfDue();

        Assert.That(wasDue, Is.EqualTo([false, false]));
    }

    /// <summary>A clock with a single timer. Like the system's, a periodic one is due again before its callback runs.</summary>
    private sealed class OneTimer : TimeProvider, ITimer
    {
        private Action? _callback;
        private bool _isPeriodic;

        public bool IsDue { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _callback = () => callback(state);
            Change(dueTime, period);
            return this;
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            IsDue = dueTime != Timeout.InfiniteTimeSpan;
            _isPeriodic = period != Timeout.InfiniteTimeSpan;
            return true;
        }

        public void FireIfDue()
        {
            if (IsDue)
            {
                IsDue = _isPeriodic;
                _callback!();
            }
        }

        public void Dispose() => IsDue = false;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
