using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Knows the incidents of this round and their victims, and so what the rules may not demand. Of the healthy
/// instances, they demand all that they do on an ordinary day.</summary>
internal sealed class Ward(Shop shop)
{
    /// <summary>The time after a cut or a pause in which the cluster may still be divided.</summary>
    private static readonly TimeSpan s_recovery = TimeSpan.FromSeconds(20);

    private readonly Dictionary<NodeId, Excuses> _victims = [];

    /// <summary>The instances that have started in this round, and when.</summary>
    private readonly Dictionary<NodeId, TimeSpan> _newcomers = [];
    private readonly HashSet<NodeId> _killed = [];
    private Excuses _excuses;
    private TimeSpan _faultEnd = TimeSpan.MinValue;
    private TimeSpan _cutEnd = TimeSpan.MinValue;

    /// <summary>Occurs when an instance has stopped that could not hand over what only it had.</summary>
    public event Action<NodeId>? StoppedUnheard;

    /// <summary>Occurs when the copies of sessions may all be gone, and tells whether those of values may, too.</summary>
    public event Action<bool>? CopiesLost;

    /// <summary>Gets whether all instances that a joining node can ask may be gone, or too silent to admit it.</summary>
    public bool MayKeepOut => (HasSilentVictim || _killed.Count > 0) && !HasRecovered
        && (WasDeserted || _excuses.HasFlag(Excuses.Divided) || shop.Settings.Seeds is SeedChoice.OneInstance or SeedChoice.List);

    /// <summary>Gets whether only victims were left, with a silent one among them. Nobody may have had all values and sessions
    /// then, and new instances may have started without them.</summary>
    public bool WasDeserted { get; private set; }

    /// <summary>Gets the instances whose shutdown has started in this round. They can still send.</summary>
    public List<NodeId> Stopping { get; } = [];

    /// <summary>Gets whether all is well again, so that all which was late must have arrived or be reported.</summary>
    public bool HasRecovered { get; private set; }

    /// <summary>Gets whether this round has had a victim, a kill or a fault.</summary>
    public bool HadTrouble => _victims.Count + _killed.Count > 0 || HadFaultSince(shop.Now);

    /// <summary>Gets whether an instance has started, stopped or been killed in this round.</summary>
    public bool HadNewFleet => _newcomers.Count + Stopping.Count + _killed.Count > 0;

    /// <summary>Gets the instances of this round that have been slow, or were killed.</summary>
    public NodeId[] Victims => [.. _victims.Keys.Union(_killed)];

    /// <summary>Gets the sickness of each instance that has had one in this round.</summary>
    public Dictionary<NodeId, Sickness> Sicknesses { get; } = [];

    public bool HadWrongClocks { get; private set; }

    /// <summary>Gets whether an instance of this round may have worked apart from the others.</summary>
    public bool HasSilentVictim => _excuses.HasFlag(Excuses.Silent);

    public bool HadCutSince(TimeSpan time) => _cutEnd >= time;

    public bool HadFaultSince(TimeSpan time) => _faultEnd >= time;

    public bool HasStarted(NodeId node) => _newcomers.ContainsKey(node);

    public bool WasKilled(NodeId node) => _killed.Contains(node);

    public bool IsSick(NodeId node) => _victims.ContainsKey(node);

    /// <summary>Returns whether what an instance sends or receives may still be on its way.</summary>
    public bool IsLate(NodeId node) => !HasRecovered && IsSick(node);

    /// <summary>Returns whether an instance may be serving its own copy of the sessions, as in a cut.</summary>
    public bool IsCutOff(NodeId node) => !HasRecovered && (WasDeserted || _victims.GetValueOrDefault(node).HasFlag(Excuses.CutOff));

    /// <summary>Returns whether an instance has started after a time, while the sides of a cut may not have agreed yet.</summary>
    public bool HasStartedNearCut(NodeId node, TimeSpan after) =>
        _newcomers.TryGetValue(node, out TimeSpan start) && start > after && HadCutSince(start);

    /// <summary>Returns whether an incident has kept a new node and another one from meeting. Neither can then know
    /// that it has missed something of the other.</summary>
    public bool AreStrangers(INode one, INode other) =>
        (IsLate(one.Id) || IsLate(other.Id))
        && (_newcomers.ContainsKey(one.Id) || _newcomers.ContainsKey(other.Id))
        && !(one.All.View.Contains(other.Id) && other.All.View.Contains(one.Id));

    /// <summary>Records what an incident excuses that starts now.</summary>
    public void Excuse(Excuses excuses, TimeSpan duration, params IEnumerable<TestHost> victims)
    {
        TimeSpan end = shop.Now + duration + s_recovery;
        _excuses |= excuses;
        HadWrongClocks |= excuses.HasFlag(Excuses.WrongClocks);
        _faultEnd = excuses.HasFlag(Excuses.Fault) && end > _faultEnd ? end : _faultEnd;
        _cutEnd = excuses.HasFlag(Excuses.Divided) && end > _cutEnd ? end : _cutEnd;
        if (excuses.HasFlag(Excuses.Late))
        {
            foreach (TestHost victim in victims)
            {
                _victims[victim.Node.Id] = _victims.GetValueOrDefault(victim.Node.Id) | excuses;
            }

        }
    }

    /// <summary>Counts a new instance as cut off if only victims could have told it of the healthy ones.</summary>
    public void OnStarted(INode node)
    {
        _newcomers[node.Id] = shop.Now;
        if ((MayKeepOut || shop.Fleet.IsNameEmpty)
            && !shop.Ready.Exists(one => !IsSick(one.Node.Id) && node.All.View.Contains(one.Node.Id)))
        {
            shop.Referee.Cluster.Log($"== {node.Name} has found no healthy instance");
            _victims[node.Id] = Excuses.Late | Excuses.Silent | Excuses.CutOff;
            _excuses |= Excuses.Silent;
        }
    }

    public void OnKilled(NodeId node) => _killed.Add(node);

    /// <summary>Records that a healthy instance may have been the last one.</summary>
    public void OnEnding()
    {
        if (HasSilentVictim && !HasRecovered && !WasDeserted && shop.Ready.TrueForAll(one => IsSick(one.Node.Id)))
        {
            shop.Referee.Cluster.Log("== only victims are left");
            WasDeserted = true;
        }
    }

    public void OnStopped(NodeId node)
    {
        if (HasSilentVictim && IsLate(node))
        {
            StoppedUnheard?.Invoke(node);
        }
    }

    public void OnLastStopped(bool losesValues) => CopiesLost?.Invoke(losesValues);

    public void OnRecovered()
    {
        HasRecovered = true;
        if (WasDeserted)
        {
            CopiesLost?.Invoke(true);
        }
    }

    /// <summary>Forgets the round.</summary>
    public void Clear()
    {
        _victims.Clear();
        _newcomers.Clear();
        _killed.Clear();
        Stopping.Clear();
        Sicknesses.Clear();
        _excuses = Excuses.None;
        WasDeserted = HasRecovered = false;
    }
}
