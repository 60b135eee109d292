namespace NodeGroups.Campaign;

/// <summary>Knows the instances that were sick in this round, and so what the rules may not demand. Of the healthy
/// ones, they demand all that they do on an ordinary day.</summary>
internal sealed class Ward(Shop shop)
{
    private readonly HashSet<NodeId> _sick = [];
    private readonly HashSet<NodeId> _cutOff = [];
    private readonly HashSet<NodeId> _newcomers = [];
    private bool _hasGraveCase;

    /// <summary>Gets whether all instances that a newcomer can ask may be too sick to let it join.</summary>
    public bool MayKeepOut =>
        _hasGraveCase && !HasRecovered && (WasDeserted || shop.Settings.Seeds is SeedChoice.OneInstance or SeedChoice.List);

    /// <summary>Gets whether a deployment has left only sick instances, with a grave case among them. Nobody may have
    /// had all values and sessions then, and the newcomers may have started without them.</summary>
    public bool WasDeserted { get; private set; }

    /// <summary>Gets whether all is well again, so that all which was late must have arrived or be reported.</summary>
    public bool HasRecovered { get; private set; }

    public bool IsSick(NodeId node) => _sick.Contains(node);

    /// <summary>Returns whether what an instance sends or receives may still be on its way.</summary>
    public bool IsLate(NodeId node) => !HasRecovered && IsSick(node);

    /// <summary>Returns whether an instance may be serving its own copy of the sessions, as in a cut.</summary>
    public bool IsCutOff(NodeId node) => !HasRecovered && (WasDeserted || _cutOff.Contains(node));

    /// <summary>Returns whether a sickness has kept a newcomer and another node from meeting. Neither can then know
    /// that it has missed something of the other.</summary>
    public bool AreStrangers(INode one, INode other) =>
        (IsLate(one.Id) || IsLate(other.Id))
        && (_newcomers.Contains(one.Id) || _newcomers.Contains(other.Id))
        && !(one.All.View.Contains(other.Id) && other.All.View.Contains(one.Id));

    public void Admit(NodeId node, Sickness sickness)
    {
        if (!sickness.IsHarmless)
        {
            _sick.Add(node);
        }

        if (sickness.IsCut)
        {
            _cutOff.Add(node);
        }

        _hasGraveCase |= sickness.IsGrave;
    }

    /// <summary>Counts a newcomer as cut off if only sick instances could have told it of the healthy ones.</summary>
    public void OnStarted(INode node)
    {
        if (_sick.Count > 0)
        {
            _newcomers.Add(node.Id);
        }

        if (MayKeepOut && !shop.Ready.Exists(one => !IsSick(one.Node.Id) && node.All.View.Contains(one.Node.Id)))
        {
            shop.Referee.Cluster.Log($"== {node.Name} has found no healthy instance");
            _sick.Add(node.Id);
            _cutOff.Add(node.Id);
        }
    }

    public void OnStopping()
    {
        if (_hasGraveCase && !HasRecovered && !WasDeserted && shop.Ready.TrueForAll(one => IsSick(one.Node.Id)))
        {
            shop.Referee.Cluster.Log("== only sick instances are left");
            WasDeserted = true;
        }
    }

    /// <summary>Excuses the unconfirmed writes of an instance that was too sick to hand them over.</summary>
    public void OnStopped(NodeId node)
    {
        if (_hasGraveCase && IsLate(node))
        {
            shop.Values.OnKilled(node);
        }
    }

    public void OnRecovered()
    {
        HasRecovered = true;
        if (WasDeserted)
        {
            shop.Values.OnLastCopyDropped();
            shop.Sessions.Excuse();
        }
    }

    /// <summary>Forgets the round.</summary>
    public void Clear()
    {
        _sick.Clear();
        _cutOff.Clear();
        _newcomers.Clear();
        (_hasGraveCase, WasDeserted, HasRecovered) = (false, false, false);
    }
}
