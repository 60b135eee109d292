using NodeGroups.Caching;
using NodeGroups.Protocol;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Drives a <see cref="CacheMachine"/> as <see cref="CacheReplica"/> does, but in the order that a search chooses.</summary>
internal sealed class ModelInstance : ICacheHost
{
    private static readonly ProcessLag s_slow = new(TimeSpan.FromMilliseconds(40), Duration: TimeSpan.FromSeconds(3));

    private readonly ModelCluster _cluster;

    /// <summary>The calls that were not admitted yet. Each returns whether it is now, and then runs.</summary>
    private readonly List<Func<bool>> _callers = [];
    private (TimeSpan Start, TimeSpan? End)? _starvation;
    private CacheHandOver? _handOver;
    private bool _areHeldPullsWoken;

    public ModelInstance(ModelCluster cluster, int number, long limit, int pageBytes)
    {
        _cluster = cluster;
        Number = number;
        Self = new Peer(new NodeId(1, (ulong)number + 1), NodeAddress.Loopback(number + 1));
        Machine = new CacheMachine(Self.Id, limit, pageBytes, this);
    }

    public int Number { get; }

    public Peer Self { get; }

    public CacheMachine Machine { get; }

    /// <summary>Gets the instances that it finds slow.</summary>
    public List<ModelInstance> Slow { get; } = [];

    /// <summary>Gets or sets whether it finds itself slow.</summary>
    public bool IsSlow { get; set; }

    public bool HasJoined { get; private set; }

    public bool IsPaused { get; private set; }

    public bool IsStarved => _starvation is { End: null };

    /// <summary>Gets the step of the cluster's history at which it was first paused, starved, killed or stopped.</summary>
    public int? FailedAt { get; private set; }

    /// <summary>Gets how the pulls at it fail; null while it runs.</summary>
    public PullOutcome? Ending { get; private set; }

    public bool IsRunning => HasJoined && !IsPaused && Ending is null;

    public bool IsReceiving => IsRunning && !IsStarved;

    public bool TakesCalls => IsRunning && _handOver is null;

    public bool HasWaitingCallers => _callers.Count > 0 && Ending is null;

    public TimeSpan Now => _cluster.Now;

    public long Date => _cluster.Date;

    public GroupView View => _cluster.View;

    public ProcessLag Lag
    {
        get
        {
            if (_starvation is not var (start, end))
            {
                return IsSlow ? s_slow : default;
            }

            TimeSpan delay = (end ?? Now) - start;
            return new ProcessLag(delay, Duration: delay, TimeSinceLast: Now - (end ?? Now));
        }
    }

    public void Join() => HasJoined = true;

    /// <summary>Makes a call, given its ticket, at once or as soon as it is admitted.</summary>
    public void Call(Func<long, bool> tryCall)
    {
        if (!tryCall(PeerRoster.NoTicket))
        {
            long ticket = Machine.TakeTicket();
            _callers.Add(() => tryCall(ticket));
        }

        Continue();
    }

    public void Tick()
    {
        Machine.Tick(Now);
        Continue();
    }

    public void Fail(EventKind kind)
    {
        FailedAt ??= _cluster.History.NextStep();
        IsPaused = kind == EventKind.Pause;
        if (kind == EventKind.Starve)
        {
            // A process remembers a delay that has only just ended, as ProcessLagMonitor does.
            _starvation = _starvation is (var start, { } end) && Now - end < CacheLimits.TickInterval ? (start, null) : (Now, null);
        }
        else if (kind == EventKind.Stop)
        {
            _handOver = Machine.StartHandOver(Now);
            Continue();
        }
        else if (kind == EventKind.Kill)
        {
            End(new PullOutcome(Page: null, CallResult.Unreachable, IsPortClosed: true));
        }
    }

    public void Recover()
    {
        IsPaused = false;
        if (_starvation is (var start, null))
        {
            _starvation = (start, Now);
        }
    }

    /// <summary>Runs what the last input has woken.</summary>
    public void Continue()
    {
        if (!IsReceiving)
        {
            return;
        }

        _callers.RemoveAll(static caller => caller());
        foreach (ModelLink link in _cluster.Links)
        {
            if (link.Answerer == this && _areHeldPullsWoken)
            {
                link.RetryAnswer();
            }
            else if (link.Asker == this)
            {
                link.RetryPull();
            }
        }

        _areHeldPullsWoken = false;
        if (_handOver?.IsOver(Now) == true)
        {
            End(new PullOutcome(Page: null, CallResult.Stopping));
        }
    }

    bool ICacheHost.IsSlow(NodeId member) => Slow.Exists(one => one.Self.Id == member);

    void ICacheHost.Follow(CachePeer peer) =>
        Array.Find(_cluster.Links, link => link.Asker == this && link.Answerer.Self.Id == peer.Node.Id)!.Followed = peer;

    void ICacheHost.WakeHeldPulls() => _areHeldPullsWoken = true;

    /// <summary><see cref="Continue"/> tries all after each input.</summary>
    void ICacheHost.WakePullers()
    {
    }

    void ICacheHost.WakeCallers()
    {
    }

    private void End(PullOutcome ending)
    {
        Ending = ending;
        _cluster.UpdateView();
    }
}
