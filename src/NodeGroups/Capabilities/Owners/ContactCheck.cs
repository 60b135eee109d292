namespace NodeGroups.Owners;

/// <summary>Checks every second that enough members of a group reply, so that an isolated node stops its jobs. It runs
/// only for jobs that require more than one member.</summary>
/// <remarks>The view alone reacts too slowly. A node that was paused, or whose probes fail, doubts its own health
/// before it declares others dead. So it can keep the other members in view for a minute while they take over its
/// keys.</remarks>
/// <param name="self">This node.</param>
/// <param name="group">The group.</param>
/// <param name="peers">Calls the other members.</param>
/// <param name="minimum">The number of members that the jobs need, including this node.</param>
internal sealed class ContactCheck(NodeId self, IGroup group, OwnerPeers peers, int minimum)
{
    /// <summary>The consecutive rounds that must fail, so that a short stall stops no job.</summary>
    private const int FailuresLimit = 2;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private HashSet<NodeId> _responders = [];
    private int _failures;
    private bool _isOutOfContact;

    /// <param name="onResult">Receives the number of members in contact, including this node, when it falls below the
    /// minimum, and null when it recovers.</param>
    /// <param name="time">The clock.</param>
    /// <param name="stop">Ends the checks.</param>
    public async Task RunAsync(Action<int?> onResult, TimeProvider time, CancellationToken stop)
    {
        Task tick = Task.Delay(s_interval, time, stop);
        while (true)
        {
            await tick.ConfigureAwait(false);
            tick = Task.Delay(s_interval, time, stop);

            // With too few members in view, no job runs anyway.
            GroupView view = group.View.Candidates;
            if (view.Members.Count < minimum)
            {
                continue;
            }

            int inContact = 1 + await CountRepliesAsync(view).ConfigureAwait(false);
            _failures = inContact >= minimum ? 0 : _failures + 1;
            bool isOutOfContact = _failures >= FailuresLimit;
            if (isOutOfContact != _isOutOfContact)
            {
                onResult(isOutOfContact ? inContact : null);
                _isOutOfContact = isOutOfContact;
            }
        }
    }

    /// <summary>Calls only as many members as needed, preferring the last responders. If one fails, calls the
    /// rest.</summary>
    private async Task<int> CountRepliesAsync(GroupView view)
    {
        Member[] others =
            [.. view.Members.Where(member => member.Id != self).OrderBy(member => !_responders.Contains(member.Id))];
        int needed = minimum - 1;
        _responders = [.. await QueryAsync(others[..needed]).ConfigureAwait(false)];
        if (_responders.Count < needed)
        {
            _responders.UnionWith(await QueryAsync(others[needed..]).ConfigureAwait(false));
        }

        return _responders.Count;
    }

    /// <returns>The members that replied.</returns>
    private async Task<IEnumerable<NodeId>> QueryAsync(Member[] members)
    {
        ulong[]?[] answers =
            await Task.WhenAll(members.Select(member => peers.FindHeldAsync(member, []))).ConfigureAwait(false);
        return members.Where((_, i) => answers[i] is not null).Select(static member => member.Id);
    }
}
