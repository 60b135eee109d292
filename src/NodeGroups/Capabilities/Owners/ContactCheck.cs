namespace NodeGroups.Owners;

/// <summary>Checks every second that enough members of a group answer this node.</summary>
/// <remarks>The view alone is too slow for that. A node that was paused, or whose probes fail, doubts itself rather
/// than the others, and can keep them in view for a minute while they take over its keys.</remarks>
/// <param name="self">This node.</param>
/// <param name="group">The group.</param>
/// <param name="peers">The other members.</param>
/// <param name="minimum">The members that the work needs, with this node.</param>
internal sealed class ContactCheck(NodeId self, IGroup group, OwnerPeers peers, int minimum)
{
    /// <summary>The rounds in a row that must fail, so that a short stall stops no work.</summary>
    private const int FailuresLimit = 2;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private HashSet<NodeId> _answered = [];
    private int _failures;
    private bool _isOutOfContact;

    /// <param name="onResult">Gets the number of members in contact, with this node, while they are too few; and null
    /// when they are enough again.</param>
    /// <param name="time">The clock.</param>
    /// <param name="stop">Ends the checks.</param>
    public async Task RunAsync(Action<int?> onResult, TimeProvider time, CancellationToken stop)
    {
        Task tick = Task.Delay(s_interval, time, stop);
        while (true)
        {
            await tick.ConfigureAwait(false);
            tick = Task.Delay(s_interval, time, stop);

            // With too few in view, no work runs anyway.
            GroupView view = group.View;
            if (view.Members.Count < minimum)
            {
                continue;
            }

            int inContact = 1 + await CountAnswersAsync(view).ConfigureAwait(false);
            _failures = inContact >= minimum ? 0 : _failures + 1;
            bool isOutOfContact = _failures >= FailuresLimit;
            if (isOutOfContact != _isOutOfContact)
            {
                onResult(isOutOfContact ? inContact : null);
                _isOutOfContact = isOutOfContact;
            }
        }
    }

    /// <summary>Asks as many as are needed, first those that answered last time, and the rest if one fails.</summary>
    private async Task<int> CountAnswersAsync(GroupView view)
    {
        Member[] others =
            [.. view.Members.Where(member => member.Id != self).OrderBy(member => !_answered.Contains(member.Id))];
        int needed = minimum - 1;
        _answered = [.. await AskAsync(others[..needed]).ConfigureAwait(false)];
        if (_answered.Count < needed)
        {
            _answered.UnionWith(await AskAsync(others[needed..]).ConfigureAwait(false));
        }

        return _answered.Count;
    }

    /// <returns>Those that have answered.</returns>
    private async Task<IEnumerable<NodeId>> AskAsync(Member[] members)
    {
        ulong[]?[] answers =
            await Task.WhenAll(members.Select(member => peers.FindHeldAsync(member, []))).ConfigureAwait(false);
        return members.Where((_, i) => answers[i] is not null).Select(static member => member.Id);
    }
}
