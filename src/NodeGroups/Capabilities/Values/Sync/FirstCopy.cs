namespace NodeGroups.Values;

/// <summary>Gets a joining node all entries of its group.</summary>
/// <remarks>
/// Only a complete member ends the search: two nodes that join together would believe each other's empty copies. If no
/// member is complete, as after a restart of all, one founds the group from the entries of all. It is the one with the
/// newest data folder, which can tell whether the others are outdated, and then the one with the smallest id.
/// </remarks>
internal sealed class FirstCopy(ValuePeers peers, ValueCopy copy, ValueIntake intake)
{
    /// <summary>The members that a node queries in a round if it cannot be the founder. Without a limit, many that join
    /// at once would each query all others.</summary>
    private const int QueryLimit = 8;

    private static readonly TimeSpan s_firstPause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(1);

    /// <summary>The pause that the rounds must have reached before one founds the group. Nodes that start together can
    /// be each other's seed nodes, and see the members that were there only a moment later.</summary>
    private static readonly TimeSpan s_foundingPause = TimeSpan.FromMilliseconds(300);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        TimeSpan pause = s_firstPause;
        while (!await TryAsync(pause).ConfigureAwait(false))
        {
            await Task.Delay(pause, peers.Context.Options.TimeProvider, cancellationToken).ConfigureAwait(false);
            pause = 2 * pause < s_longestPause ? 2 * pause : s_longestPause;
        }

        // The views show the members' tags only after the loop has taken them.
        if (!copy.IsEmpty)
        {
            peers.Context.Runtime.CatchUp();
        }
    }

    private async Task<bool> TryAsync(TimeSpan pause)
    {
        List<Member> incomplete = [];
        (ulong Forgotten, ValueLineage? Lineage) witness = (copy.Forgotten, copy.LineageWithStored);
        bool mayFound = true;
        int queries = 0;
        foreach (Member member in peers.Choose(prefersConnected: pause == s_firstPause))
        {
            if (!mayFound && queries >= QueryLimit)
            {
                break;
            }

            queries++;
            CompareReply? reply = await new ValueComparison(peers, copy, intake, member)
                .RunAsync(ComparisonPurpose.FirstCopy).ConfigureAwait(false);
            switch (reply?.Answer)
            {
                case ComparisonAnswer.Compared:
                    return true;
                case ComparisonAnswer.Incomplete:
                    incomplete.Add(member);
                    if (reply.Forgotten > witness.Forgotten)
                    {
                        witness = (reply.Forgotten, reply.Lineage);
                    }

                    mayFound &= pause >= s_foundingPause && Outranks(member, reply.NewestStored);
                    break;
                default:
                    // A silent member may have everything. It has to answer, or to leave the view.
                    mayFound &= !peers.KeepsValues(member);
                    break;
            }
        }

        return mayFound && await FoundAsync(incomplete, witness.Forgotten, witness.Lineage).ConfigureAwait(false);
    }

    private bool Outranks(Member member, ulong newestStored) =>
        copy.NewestStored != newestStored ? copy.NewestStored > newestStored : peers.Context.Id < member.Id;

    private async Task<bool> FoundAsync(List<Member> incomplete, ulong forgotten, ValueLineage? lineage)
    {
        HashSet<NodeId> answered = [.. incomplete.Select(static member => member.Id)];
        if (peers.Group.View.Members.Any(member => peers.KeepsValues(member) && !answered.Contains(member.Id)))
        {
            return false;
        }

        copy.AdmitStored(forgotten, lineage);
        foreach (Member member in incomplete)
        {
            if (await new ValueComparison(peers, copy, intake, member)
                .RunAsync(ComparisonPurpose.Founding, forgotten, lineage).ConfigureAwait(false) is null)
            {
                return false;
            }
        }

        return true;
    }
}
