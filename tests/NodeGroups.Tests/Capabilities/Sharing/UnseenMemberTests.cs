namespace NodeGroups.Tests.Sharing;

/// <summary>A change reaches members that its maker does not see yet, long before members compare their ledgers, which
/// they do every 30 seconds.</summary>
internal sealed class UnseenMemberTests
{
    private static readonly TimeSpan s_soon = TimeSpan.FromSeconds(20);
    private static readonly ScheduleOptions s_atOnce = new() { Delay = TimeSpan.Zero };

    [Test]
    [Category("Slow")]
    public async Task Schedule_should_reach_a_member_that_requested_the_ledger_just_before_its_creation()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        IGroup group = await nodes[0].JoinAsync("orders", null, cluster.Token);
        Task ran = WaitForRunAsync(nodes[1]);
        cluster.Safety.CancelAfter(s_soon);
        await group.ScheduleAsync(TimeSpan.FromHours(1), Methods.Count, 1, s_atOnce, cluster.Token);

        // Joins as JoinAsync does, but asks nobody for the ledger.
        ((GroupRegistry)nodes[1].Groups).Join("orders", null, out _);

        await ran.WaitAsync(cluster.Token);
    }

    [Test]
    public async Task Schedule_should_reach_a_member_that_is_not_in_the_view_of_its_maker()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(3);
        IGroup joined = await nodes[0].JoinAsync("orders", null, cluster.Token);
        await nodes[1].JoinAsync("orders", null, cluster.Token);
        await joined.WaitForMembersAsync(2, cluster.Token);
        IGroup defined = nodes[2].Groups.Put("orders", [nodes[0].Address]);
        Task ran = WaitForRunAsync(nodes[1]);
        cluster.Safety.CancelAfter(s_soon);
        await defined.ScheduleAsync(TimeSpan.FromHours(1), Methods.Count, 1, s_atOnce, cluster.Token);
        await ran.WaitAsync(cluster.Token);
    }

    private static Task WaitForRunAsync(Node member)
    {
        TaskCompletionSource ran = new(TaskCreationOptions.RunContinuationsAsynchronously);
        member.Handle(Methods.Count, (_, _, _) =>
        {
            ran.TrySetResult();
            return ValueTask.CompletedTask;
        });
        return ran.Task;
    }
}
