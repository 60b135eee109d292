using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Values;

namespace NodeGroups;

/// <summary>Waits for a limited time, before this node leaves a group, until other members have received the node's
/// messages and shared values. After the node has left, its large messages cannot be fetched from it, and a busy group
/// soon evicts its small messages.</summary>
internal static class GroupHandOver
{
    /// <summary>Waits, and logs what was not received in time.</summary>
    /// <param name="context">The node.</param>
    /// <param name="values">The node's shared values; null if it has handed them over.</param>
    /// <param name="groups">The groups that it leaves.</param>
    /// <param name="budget">The time limits.</param>
    /// <param name="isFinal">False if a later hand-over covers what is published during this one.</param>
    public static async Task WaitAsync(
        NodeContext context, ValueKeeper? values, GroupState[] groups, ShutdownBudget budget, bool isFinal = true)
    {
        NodeRuntime runtime = context.Runtime;
        Task valuesHanded = Task.WhenAll(
            groups.Select(group => values?.Find(group.Name)?.HandOverAsync(budget) ?? Task.CompletedTask));
        Task<RumorId>[] acks = [.. groups.Select(group => AwaitAcksAsync(runtime, group.Name, isFinal))];

        // A publication is among the transfers only after the loop has processed it.
        runtime.CatchUp();
        HashSet<RumorId> awaited = [.. groups.SelectMany(static group => group.Transfers.Outgoing).Select(static one => one.Rumor)];
        Task received = Task.WhenAll(acks);
        await received.WaitAsync(budget.TimeLeftFor(ShutdownStep.Acks) ?? TimeSpan.Zero, budget.Time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await received.WaitAsync(budget.Overtime, budget.Time, budget.HostTimeout)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await valuesHanded.ConfigureAwait(false);
        foreach ((GroupState group, Task<RumorId> acknowledged) in groups.Zip(acks))
        {
            foreach (TransferProgress abandoned in group.Transfers.Outgoing.Where(one => isFinal || awaited.Contains(one.Rumor)))
            {
                NodeLog.PayloadGivenUp(context.Logger, abandoned);
            }

            if (acknowledged is { IsCompleted: false } or { IsCompletedSuccessfully: true, Result.Sequence: > 0 })
            {
                NodeLog.ReceiptsGivenUp(context.Logger, group.Name);
            }
        }
    }

    private static Task<RumorId> AwaitAcksAsync(NodeRuntime runtime, GroupName group, bool isFinal)
    {
        TaskCompletionSource<RumorId> acknowledged = new(TaskCreationOptions.RunContinuationsAsynchronously);
        runtime.Post(new AwaitAcks(runtime.Publications.Add(acknowledged), group) { IsFinal = isFinal });
        return acknowledged.Task;
    }
}
