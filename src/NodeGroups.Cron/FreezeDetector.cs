namespace NodeGroups.Cron;

/// <summary>Notices that this process was frozen. Another instance may have run the job meanwhile, and its progress
/// arrives only after this node has rejoined. Thread-safe.</summary>
internal sealed class FreezeDetector : IDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    /// <summary>After a shorter pause, no other instance can have taken the job over.</summary>
    private static readonly TimeSpan s_shortestFreeze = TimeSpan.FromSeconds(5);

    /// <summary>Covers the search for a lost member, and the repair of shared values after it.</summary>
    private static readonly TimeSpan s_updateDelay = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly INode _node;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;

    /// <summary>A date, because timestamps may stand still while a virtual machine is suspended.</summary>
    private DateTimeOffset _checkedAt;
    private bool _hadOthers;
    private bool _wasFrozen;

    public FreezeDetector(INode node, TimeProvider time)
    {
        (_node, _time) = (node, time);
        Check();
        _timer = time.CreateTimer(static detector => ((FreezeDetector)detector!).Check(), this, s_interval, s_interval);
    }

    /// <summary>Waits for updates from other instances if the process was frozen since the last call.</summary>
    public Task WaitForUpdatesAsync(CancellationToken stop)
    {
        lock (_lock)
        {
            Check();
            if (!_wasFrozen)
            {
                return Task.CompletedTask;
            }

            _wasFrozen = false;
            return Task.Delay(s_updateDelay, _time, stop);
        }
    }

    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        lock (_lock)
        {
            DateTimeOffset now = _time.GetUtcNow();
            _wasFrozen |= _hadOthers && now - _checkedAt > s_shortestFreeze;
            _checkedAt = now;
            _hadOthers = _node.All.View.Members.Count > 1;
        }
    }
}
