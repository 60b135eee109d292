using NodeGroups.Gossip;
using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>Decides when a complete member compares its entries, and with whom, to repair what gossip has
/// missed.</summary>
/// <remarks>
/// A member with entries compares every 10 seconds, and sooner while comparisons find differences. Members that have
/// come into view are compared first, because they may come from the other side of a cut. A member without entries
/// compares only with those, so that a group without values sends nothing at rest. In a large group, only neighbours
/// count, so that comparisons open no connections.
/// </remarks>
internal sealed class ValueRepair(ValuePeers peers, ValueCopy copy, ValueIntake intake)
{
    private const int ArrivalLimit = 4;
    private const int FailedLimit = 16_384;

    /// <summary>With fewer neighbours that keep values, as during an upgrade, a few members could compare only among
    /// themselves.</summary>
    private const int EnoughNeighbours = 5;

    private static readonly TimeSpan s_shortestPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(10);

    /// <summary>How long each member of the group adds to the time over which all spread their comparisons with one
    /// that has returned.</summary>
    private static readonly TimeSpan s_spreadPerMember = TimeSpan.FromMilliseconds(5);

    private readonly NodeContext _context = peers.Context;
    private readonly LoopLock _lock = new();
    private readonly HashSet<NodeId> _failed = [];

    /// <summary>One member of each of the last changes that brought some, the latest last.</summary>
    private readonly List<Member> _arrivals = [];
    private TaskCompletionSource _reunited = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether the last comparison failed. This node may be cut off from its neighbours.</summary>
    private bool _hasFailed;

    /// <summary>Follows the group's view. The node's loop calls it.</summary>
    public void OnViewChanged(GroupViewChange change)
    {
        using (_lock.EnterScope())
        {
            if (_failed.Count >= FailedLimit)
            {
                _failed.Clear();
            }

            foreach (Member member in change.Failed)
            {
                _failed.Add(member.Id);
            }

            List<Member> returned = [];
            foreach (Member member in change.Joined)
            {
                if (_failed.Remove(member.Id))
                {
                    returned.Add(member);
                }
            }

            IReadOnlyList<Member> arrived = returned.Count > 0 ? returned : change.Joined;

            // A node that was alone took itself for the first of its group, and the others may do so, too.
            bool isReunion = returned.Count > 0 || change.Current.Members.Count == change.Joined.Count + 1;
            arrived = isReunion ? [.. arrived.Intersect(peers.FindNeighbours(change.Current))] : arrived;
            if (arrived.Count == 0)
            {
                return;
            }

            _arrivals.Add(arrived[(int)(_context.Runtime.Random.NextDouble() * arrived.Count)]);
            if (_arrivals.Count > ArrivalLimit)
            {
                _arrivals.RemoveAt(0);
            }

            if (isReunion)
            {
                _reunited.TrySetResult();
            }
        }
    }

    /// <param name="source">The member that has given the first copy, or null. After a crowd it is asked first, because
    /// most nodes have left their tags there.</param>
    /// <param name="cancellationToken">Ends the repair.</param>
    public async Task RunAsync(Member? source, CancellationToken cancellationToken)
    {
        TimeProvider time = _context.Options.TimeProvider;
        TimeSpan pause = s_shortestPause;
        while (true)
        {
            await _reunited.Task.WaitAsync(copy.IsEmpty ? s_longestPause : pause, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            bool wasInCrowd = await _context.OutlastCrowdAsync(cancellationToken).ConfigureAwait(false);
            bool isReunited = _reunited.Task.IsCompleted;
            if (isReunited)
            {
                TimeSpan spread = peers.Group.View.Members.Count * s_spreadPerMember;
                await Task.Delay(spread * _context.Runtime.Random.NextDouble(), time, cancellationToken)
                    .ConfigureAwait(false);
                using (_lock.EnterScope())
                {
                    _reunited = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                }
            }

            Member? member = wasInCrowd && source is not null && !copy.IsEmpty ? source : ChooseMember();
            bool hasChanged = member is not null && await CompareAsync(member).ConfigureAwait(false);
            pause = isReunited || hasChanged ? s_shortestPause
                : 4 * pause < s_longestPause ? 4 * pause
                : s_longestPause;
        }
    }

    private Member? ChooseMember()
    {
        GroupView view = peers.Group.View;
        IReadOnlyList<Member> neighbours = peers.FindNeighbours(view);
        using (_lock.EnterScope())
        {
            while (_arrivals is [.., var latest])
            {
                _arrivals.RemoveAt(_arrivals.Count - 1);
                if (neighbours.Any(member => member.Id == latest.Id) && peers.KeepsValues(latest))
                {
                    return latest;
                }
            }
        }

        if (copy.IsEmpty)
        {
            return null;
        }

        Member[] partners = view.Members.Count <= Neighbours.AllUpTo || _hasFailed
            ? []
            : [.. neighbours.Where(member => member.Status == MemberStatus.Alive && peers.KeepsValues(member))];
        return partners.Length >= EnoughNeighbours
            ? partners[(int)(_context.Runtime.Random.NextDouble() * partners.Length)]
            : peers.Choose(prefersConnected: false).FirstOrDefault();
    }

    private async Task<bool> CompareAsync(Member member)
    {
        ValueComparison comparison = new(peers, copy, intake, member);
        _hasFailed = await comparison.RunAsync(ComparisonPurpose.Repair).ConfigureAwait(false) is null;
        return comparison.HasChanged;
    }
}
