using NodeGroups.Protocol;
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

    private static readonly TimeSpan s_shortestPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(10);

    /// <summary>How long each member of the group adds to the time over which all spread their comparisons with one
    /// that has returned.</summary>
    private static readonly TimeSpan s_spreadPerMember = TimeSpan.FromMilliseconds(5);

    private readonly NodeContext _context = peers.Context;
    private readonly LoopLock _lock = new();

    /// <summary>One member of each of the last changes that brought some, the latest last.</summary>
    private readonly List<Member> _arrivals = [];
    private TaskCompletionSource _reunited = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether the last comparison failed.</summary>
    private bool _hasFailed;

    /// <summary>Gets the shortest time between comparisons, whose cost grows with the members' tags.</summary>
    private TimeSpan ShortestPause =>
        TimeSpan.Max(s_shortestPause, peers.Group.View.Members.Count * s_spreadPerMember);

    /// <summary>Follows the group's view. The node's loop calls it.</summary>
    public void OnViewChanged(GroupViewChange change, IReadOnlyList<Member> returned)
    {
        using (_lock.EnterScope())
        {
            IReadOnlyList<Member> arrived = returned.Count > 0 ? returned : change.Joined;

            // A node that was alone took itself for the first of its group, and the others may do so, too.
            bool isReunion = returned.Count > 0 || change.Current.Members.Count == change.Joined.Count + 1;
            arrived = isReunion ? [.. arrived.Intersect(peers.Partners.FindNeighbours(change.Current))] : arrived;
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

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        TimeProvider time = _context.Options.TimeProvider;
        TimeSpan pause = ShortestPause;
        while (true)
        {
            await _reunited.Task.WaitAsync(copy.IsEmpty ? s_longestPause : pause, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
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

            Member? member = ChooseMember();
            bool hasChanged = member is not null && await CompareAsync(member).ConfigureAwait(false);
            pause = isReunited || hasChanged ? ShortestPause
                : 4 * pause < s_longestPause ? 4 * pause
                : s_longestPause;
        }
    }

    private Member? ChooseMember()
    {
        GroupView view = peers.Group.View;
        IReadOnlyList<Member> neighbours = peers.Partners.FindNeighbours(view);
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

        return copy.IsEmpty ? null : peers.Partners.ChooseForRepair(peers.KeepsValues, _hasFailed);
    }

    private async Task<bool> CompareAsync(Member member)
    {
        ValueComparison comparison = new(peers, copy, intake, member);
        _hasFailed = await comparison.RunAsync(ComparisonPurpose.Repair).ConfigureAwait(false) is null;
        return comparison.HasChanged;
    }
}
