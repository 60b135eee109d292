using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Repairs a group's list of services and schedules (its ledger) by comparing it with another member's copy
/// and exchanging the differences (anti-entropy).</summary>
internal sealed class LedgerComparer(NodeContext context, ILogger logger)
{
    private const int QueryLimit = 8;
    private const int BatchBytes = 256 * 1024;
    private const int RoundLimit = 512;

    private enum Comparison
    {
        Failed,
        Complete,

        /// <summary>The ledgers are equal, but the other member has just joined and may lack entries too.</summary>
        WithJoining,
    }

    /// <summary>Returns as many leading entries as fit into one message, but at least one.</summary>
    public static List<LedgerEntry> TakeBatch(List<LedgerEntry> entries, int frameBytes, out bool hasMore)
    {
        int space = Math.Min(BatchBytes, frameBytes / 2);
        int count = 0;
        while (count < entries.Count && (count == 0 || space >= JsonSize.Of(entries[count])))
        {
            space -= JsonSize.Of(entries[count++]);
        }

        hasMore = count < entries.Count;
        return entries[..count];
    }

    /// <summary>Returns whether a group has other members to compare with.</summary>
    public bool HasOthers(GroupName group) =>
        group != GroupName.Local && context.Groups.Find(group) is { View.Members.Count: > 1 };

    /// <summary>Compares with up to eight members, until one has all entries.</summary>
    /// <returns>False if this node may still lack entries.</returns>
    public async Task<bool> CatchUpAsync(SharedGroup shared, bool takesOptions)
    {
        List<Member> others = ChoosePartners(shared.Name);
        int answers = 0;
        foreach (Member other in others.Take(QueryLimit))
        {
            switch (await CompareAsync(shared, other, takesOptions).ConfigureAwait(false))
            {
                case Comparison.Complete:
                    return true;
                case Comparison.WithJoining:
                    takesOptions = false;
                    answers++;
                    break;
            }
        }

        return answers == others.Count;
    }

    /// <summary>Compares with one member, and gossips the differences. After a partition, all members of one side lack
    /// the same entries, and each would otherwise have to pick a member of the other side at random.</summary>
    public async Task CompareWithOneAsync(SharedGroup shared)
    {
        if (ChoosePartners(shared.Name) is [var other, ..] && context.Node.Groups.Find(shared.Name) is { } group)
        {
            await CompareAsync(shared, other, takesOptions: false, audience: group).ConfigureAwait(false);
        }
    }

    public Task CompareWithAsync(SharedGroup shared, Member other) => CompareAsync(shared, other, takesOptions: false);

    private GroupPartners? FindPartners(GroupName group) =>
        group != GroupName.Local && context.Groups.Find(group) is { } state ? new GroupPartners(context, state) : null;

    private List<Member> ChoosePartners(GroupName group) => FindPartners(group)?.Choose(prefersConnected: true) ?? [];

    private static async Task GossipAsync(IGroup? audience, IReadOnlyList<LedgerEntry> entries)
    {
        if (audience is not null && entries.Count > 0)
        {
            await audience.GossipCallAsync(LedgerMethods.Merge, new LedgerChange(audience.Name, entries))
                .ConfigureAwait(false);
        }
    }

    private async Task<Comparison> CompareAsync(
        SharedGroup shared, Member other, bool takesOptions, IGroup? audience = null)
    {
        INode node = context.Node;
        CallOptions? options = FindPartners(shared.Name)?.QueryOptions;
        try
        {
            if (!takesOptions && await node.CallAsync(other, LedgerMethods.IsSame, shared.Summarize(), options)
                .ConfigureAwait(false))
            {
                return Comparison.Complete;
            }

            bool isCatchingUp = false;
            bool hasMore = true;
            for (int round = 0; hasMore && round < RoundLimit; round++)
            {
                LedgerRequest request = new(shared.Name, shared.Read((ledger, _) => ledger.GetVersions()));
                LedgerDifference difference =
                    await node.CallAsync(other, LedgerMethods.Compare, request, options).ConfigureAwait(false);
                if (takesOptions)
                {
                    AdoptOptions(shared.Name, difference.Options);
                    takesOptions = false;
                }

                await shared.MergeAsync(difference.Entries).ConfigureAwait(false);
                await GossipAsync(audience, difference.Entries).ConfigureAwait(false);
                isCatchingUp = difference.IsCatchingUp;
                hasMore = difference.HasMore;
                if (difference.Wanted.Count > 0)
                {
                    List<LedgerEntry> wanted = TakeBatch(
                        shared.Read((ledger, now) => ledger.Export(difference.Wanted, now)),
                        context.Runtime.PayloadLimit,
                        out bool wantsMore);
                    await node.CallAsync(other, LedgerMethods.Merge, new LedgerChange(shared.Name, wanted), options)
                        .ConfigureAwait(false);
                    await GossipAsync(audience, wanted).ConfigureAwait(false);
                    hasMore |= wantsMore;
                }
            }

            return isCatchingUp ? Comparison.WithJoining : Comparison.Complete;
        }
        catch (Exception exception)
        {
            ServiceLog.CompareFailed(logger, shared.Name, other.ToString(), exception.Message);
            return Comparison.Failed;
        }
    }

    private void AdoptOptions(GroupName group, GroupOptionsData? data)
    {
        if (data is null || context.Groups.Find(group) is not { } state)
        {
            return;
        }

        try
        {
            // The options for receiving are each node's own choice, so only the options for sending are adopted.
            GroupOptions theirs = data.ToOptions(context.Options);
            GroupOptions options = state.Options with { Strategy = theirs.Strategy, Fanout = theirs.Fanout };
            state.Options = options;
            context.Runtime.Execute(new ConfigureGroup(group, options.ToGossip()));
        }
        catch (Exception exception) when (exception is CallRefusedException or InvalidOperationException)
        {
            ServiceLog.OptionsRefused(logger, group, exception.Message);
        }
    }
}
