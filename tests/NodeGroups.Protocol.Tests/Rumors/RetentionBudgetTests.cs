using NodeGroups.Gossip;
using NodeGroups.Protocol;
using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Tests.Gossip;

internal sealed class RetentionBudgetTests
{
    private const int Budget = 1 << 20;

    [Test]
    public void Busy_groups_should_share_the_budget_and_spare_a_quiet_one([Values(0, 20_000)] int bytes)
    {
        RumorStore[] stores = CreateStores(4);
        Add(stores[0], origin: 1, count: 3, bytes);

        Array.ForEach(stores[1..], store => Add(store, origin: 1, count: 5000, bytes));

        Assert.That(stores[0].Count, Is.EqualTo(3));
        Assert.That(stores.Sum(static store => store.Count), Is.EqualTo((Budget / (bytes + RetentionBudget.EntryBytes)) + 1));
        Assert.That(stores.Select(static store => store.IsFull), Is.EqualTo([false, true, true, true]));
    }

    [Test]
    public void Own_rumors_should_stay_while_their_receipts_are_awaited([Values] bool isAwaited)
    {
        RumorStore[] stores = CreateStores(2);
        stores[0].NeededAfter = 0;
        stores[0].AwaitedAfter = isAwaited ? 0 : 40UL;
        Add(stores[0], origin: 0, count: 40, bytes: 20_000);

        Add(stores[1], origin: 1, count: 200, bytes: 20_000);

        Assert.That(stores[0].Count, isAwaited ? Is.EqualTo(40) : Is.LessThan(30));
    }

    [Test]
    public void Publisher_should_wait_at_its_share_of_all_groups_and_lose_nothing()
    {
        MachinePump pump = new(2, configure: static settings => settings with { RetentionBudget = Budget });
        GroupName[] groups = ["a", "b", "c"];
        foreach (GroupName group in groups)
        {
            pump.Execute(0, new JoinGroup(group, GroupGossipOptions.Default));
            pump.Execute(1, new JoinGroup(group, GroupGossipOptions.Default));
        }

        pump.Run(TimeSpan.FromSeconds(5));
        Publish(count: 3);
        pump.IsCut = static (_, _) => true;
        Publish(count: 297);

        // After 0.7 s, the send window allows a stalled member the whole budget. Only the share can stop the publisher.
        pump.Run(TimeSpan.FromSeconds(0.4));
        Assert.That(pump.Machines[0].Counters.RumorsPublished, Is.InRange(35, 42));

        pump.IsCut = static (_, _) => false;
        pump.Run(TimeSpan.FromSeconds(20));
        Assert.That(pump.Machines[1].Counters.RumorsDelivered, Is.EqualTo(300));

        void Publish(int count)
        {
            for (int i = 0; i < count; i++)
            {
                pump.Execute(0, new PublishRumor(i, groups[i % 3], RumorKind.Message, "t", new byte[20_000]));
            }

            pump.Run(TimeSpan.FromSeconds(0.3));
        }
    }

    [TestCase(200_000, 20, Budget)]
    [TestCase(2 * Budget, 3, 4 * Budget)]
    public void Large_payloads_of_several_publishers_should_arrive_within_the_budget(int bytes, int count, int mostHeld)
    {
        MachinePump pump = new(3, configure: static settings => settings with { LargeBudget = Budget });
        pump.Run(TimeSpan.FromSeconds(5));
        long held = 0;
        pump.Watch = (node, _) => held = Math.Max(held, pump.Machines[node].Counters.LargeBytesHeld);

        for (int i = 0; i < 3 * count; i++)
        {
            pump.Execute(i % 3, new PublishRumor(i, GroupName.All, RumorKind.Message, "t", new byte[bytes]));
        }

        pump.Run(TimeSpan.FromSeconds(30));
        Assert.That(pump.Machines.Select(static machine => machine.Counters.TransfersCompleted), Is.All.EqualTo(2 * count));
        Assert.That(held, Is.AtMost(mostHeld));
    }

    [TestCase(100, ExpectedResult = 0)]
    [TestCase(110, ExpectedResult = 1)]
    public int Gap_should_be_reported_as_lost_when_twice_the_budget_waits(int count)
    {
        GossipProbe probe = new(0, budget: Budget);
        probe.SetView(GroupGossipOptions.Default, 0, 1);
        probe.Receive(1, GossipProbe.Rumor(1, 1));
        for (uint i = 0; i < count; i++)
        {
            probe.Receive(1, GossipProbe.Rumor(1, 3 + i) with { Payload = new byte[20_000] });
        }

        return probe.Losses.Count;
    }

    private static RumorStore[] CreateStores(int count)
    {
        RetentionBudget budget = new(Budget, new RecordingEffects());
        GroupPeers peers = new("g", GossipProbe.IdOf(0));
        return [.. Enumerable.Range(0, count).Select(_ => new RumorStore(new GossipSettings(), peers, static _ => true, budget))];
    }

    private static void Add(RumorStore store, int origin, uint count, int bytes)
    {
        OriginLog log = store.GetOrigin(GossipProbe.IdOf(origin), MonotonicTime.Zero)!;
        byte[] payload = new byte[bytes];
        for (uint i = 1; i <= count; i++)
        {
            store.Add(new RumorSlice(GossipProbe.Rumor(origin, i) with { Payload = payload }), log, TimeSpan.Zero, MonotonicTime.Zero);
        }
    }
}
