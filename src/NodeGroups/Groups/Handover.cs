using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Values;

namespace NodeGroups;

/// <summary>Waits until other members have received what this node has published, before it leaves. Afterwards nobody
/// has its large payloads, and a busy group soon displaces its small ones.</summary>
internal static class Handover
{
    /// <summary>Waits, and logs what was not received in time.</summary>
    /// <param name="context">The node.</param>
    /// <param name="values">The node's shared values.</param>
    /// <param name="groups">The groups that it leaves.</param>
    /// <param name="budget">The time limits.</param>
    public static async Task WaitAsync(NodeContext context, ValueKeeper values, GroupState[] groups, EndBudget budget)
    {
        NodeRuntime runtime = context.Runtime;
        TimeSpan valuesLimit = budget.Left(EndPart.Payloads) ?? TimeSpan.Zero;
        Task valuesHanded = Task.WhenAll(
            groups.Select(group => values.Find(group.Name)?.HandOverAsync(valuesLimit) ?? Task.CompletedTask));
        Task[] receipts = [.. groups.Select(group => AwaitReceipts(runtime, group.Name))];

        // A publication is among the transfers only after the loop has processed it.
        runtime.CatchUp();
        await WaitAsync(groups.Select(static group => group.Transfers.WaitForOutgoingAsync()), budget, EndPart.Payloads)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await WaitAsync(receipts, budget, EndPart.Receipts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await valuesHanded.ConfigureAwait(false);
        foreach ((GroupState group, Task confirmed) in groups.Zip(receipts))
        {
            foreach (TransferProgress abandoned in group.Transfers.Outgoing)
            {
                NodeLog.PayloadGivenUp(context.Logger, abandoned);
            }

            if (!confirmed.IsCompleted)
            {
                NodeLog.ReceiptsGivenUp(context.Logger, group.Name);
            }
        }
    }

    private static Task WaitAsync(IEnumerable<Task> tasks, EndBudget budget, EndPart part) =>
        Task.WhenAll(tasks).WaitAsync(budget.Left(part) ?? TimeSpan.Zero, budget.Time);

    private static Task<RumorId> AwaitReceipts(NodeRuntime runtime, GroupName group)
    {
        TaskCompletionSource<RumorId> confirmed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        runtime.Post(new AwaitReceipts(runtime.Publications.Add(confirmed), group));
        return confirmed.Task;
    }
}
