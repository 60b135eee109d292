using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>Decides when a complete member compares its entries, and with whom, to repair what gossip has
/// missed.</summary>
/// <remarks>
/// A member with entries compares every 10 seconds, and sooner while comparisons find differences. Members that have
/// come into view are compared first, because they may come from the other side of a cut. A member without entries
/// compares only with those, so that a group without values sends nothing at rest.
/// </remarks>
internal sealed class ValueRepair(ValuePeers peers, ValueCopy copy, ValueIntake intake)
{
    private const int ArrivalLimit = 4;
    private const int FailedLimit = 16_384;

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
            if (arrived.Count == 0)
            {
                return;
            }

            _arrivals.Add(arrived[(int)(_context.Runtime.Random.NextDouble() * arrived.Count)]);
            if (_arrivals.Count > ArrivalLimit)
            {
                _arrivals.RemoveAt(0);
            }

            // A node that was alone took itself for the first of its group, and the others may do so, too.
            if (returned.Count > 0 || change.Current.Members.Count == change.Joined.Count + 1)
            {
                _reunited.TrySetResult();
            }
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        TimeProvider time = _context.Options.TimeProvider;
        TimeSpan pause = s_shortestPause;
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

            bool hasChanged = ChooseMember() is { } member && await CompareAsync(member).ConfigureAwait(false);
            pause = isReunited || hasChanged ? s_shortestPause
                : 4 * pause < s_longestPause ? 4 * pause
                : s_longestPause;
        }
    }

    private Member? ChooseMember()
    {
        GroupView view = peers.Group.View;
        using (_lock.EnterScope())
        {
            while (_arrivals is [.., var latest])
            {
                _arrivals.RemoveAt(_arrivals.Count - 1);
                if (view.Contains(latest.Id) && peers.KeepsValues(latest))
                {
                    return latest;
                }
            }
        }

        return !copy.IsEmpty && peers.Choose(prefersConnected: false) is [var any, ..] ? any : null;
    }

    private async Task<bool> CompareAsync(Member member)
    {
        ValueComparison comparison = new(peers, copy, intake, member);
        await comparison.RunAsync(ComparisonPurpose.Repair).ConfigureAwait(false);
        return comparison.HasChanged;
    }
}
