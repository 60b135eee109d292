namespace NodeGroups.Protocol.Membership;

/// <summary>Keeps two clusters apart when a node of one gets the address of a member that the other has lost.</summary>
/// <remarks>
/// A node that searches at such an address sends a <see cref="ClusterSample"/> before its ping. The node that listens
/// there answers the ping only if the sample shows its own cluster. Nodes of 0.1.1443 or older neither send nor read
/// samples, so they answer every search, and every node answers theirs.
/// </remarks>
internal sealed class ForeignNodes(MembershipState state, Joiner joiner, DeterministicRandom random)
{
    private const int SearcherLimit = 256;

    /// <summary>The foreign nodes whose sample has arrived, and whose ping follows.</summary>
    private readonly HashSet<NodeId> _searchers = [];

    /// <summary>Members from before this node's time. With them, the parts of a cluster recognize each other although
    /// all members were replaced during a cut.</summary>
    private IReadOnlyList<NodeId> _inherited = [];

    /// <summary>Draws a sample of this node's cluster.</summary>
    public ClusterSample DrawSample()
    {
        Member self = state.Self;
        NodeId[] members = [.. state.Table.Present.Select(static member => member.Id).Union(FindFormer())];
        random.Shuffle(members.AsSpan());
        return new ClusterSample(
            [.. members.Prepend(self.Id).Distinct().Take(ProtocolLimits.EntriesPerSample)],
            [.. joiner.Seeds.Others.Prepend(self.Address).Take(ProtocolLimits.EntriesPerSample)]);
    }

    /// <summary>Handles the sample of a node that searches here, or of a member that has sent its table.</summary>
    public void Receive(NodeId sender, ClusterSample sample)
    {
        if (state.Table.Find(sender) is { IsPresent: true })
        {
            _inherited = _inherited.Count > 0 ? _inherited : sample.Members;
        }
        else if (!SharesMember(sample) && !MayHaveRestartedFrom(sample))
        {
            if (_searchers.Count >= SearcherLimit)
            {
                _searchers.Clear();
            }

            _searchers.Add(sender);
        }
    }

    /// <summary>Returns once that a node which searches here belongs to another cluster.</summary>
    public bool TakeSearcher(NodeId sender) => _searchers.Remove(sender);

    private IEnumerable<NodeId> FindFormer() => joiner.LostIds.Concat(_inherited);

    private bool SharesMember(ClusterSample sample) =>
        sample.Members.Any(id => state.Table.Find(id) is not null) || FindFormer().Intersect(sample.Members).Any();

    /// <summary>A restarted node knows no member, so only its seed nodes show where it belongs. If both nodes
    /// find only themselves, their source of seed nodes may have failed.</summary>
    private bool MayHaveRestartedFrom(ClusterSample sample) => state.Table.PresentCount == 1
        && (joiner.Seeds.AreNone || joiner.Seeds.Others.Intersect(sample.Seeds).Any()
            || (joiner is { HasJoined: true, Seeds.Others.Count: 0 } && sample.Seeds.Count == 1));
}
