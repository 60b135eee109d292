using Microsoft.Extensions.Time.Testing;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

/// <summary>Who waits for whose full queue. Member 1 is this node.</summary>
internal sealed class PeerBacklogsTests
{
    private static readonly NodeId s_self = new(1, 1);

    [TestCase(2, 1, true)]
    [TestCase(3, 1, false)]
    [TestCase(4, 1, false)]
    [TestCase(4, 2, true)]
    public void Publication_should_be_held_only_by_most_other_members(int members, int full, bool isHeld)
    {
        PeerBacklogs backlogs = new(new FakeTimeProvider());
        Fill(backlogs, [.. Enumerable.Range(2, full), 98, 99]);

        Assert.That(backlogs.HoldsPublication(GroupOf(members).View, s_self, IsNoneSlow), Is.EqualTo(isHeld));
    }

    [Test]
    public async Task Full_queue_should_hold_a_publication_only_for_a_while()
    {
        FakeTimeProvider time = new();
        PeerBacklogs backlogs = new(time);
        Fill(backlogs, 2, 2);
        Task paced = backlogs.PacePublicationAsync(GroupOf(2), s_self, IsNoneSlow, CancellationToken.None).AsTask();
        Assert.That(paced.IsCompleted, Is.False);

        time.Advance(PeerBacklogs.Patience);

        await paced;
    }

    [TestCase(MemberStatus.Alive, true)]
    [TestCase(MemberStatus.Suspect, false)]
    public void Queue_of_a_slow_or_suspected_member_should_hold_no_publication(MemberStatus status, bool isSlow)
    {
        PeerBacklogs backlogs = new(new FakeTimeProvider());
        Fill(backlogs, 2);

        Assert.That(backlogs.HoldsPublication(GroupOf(2, status).View, s_self, _ => isSlow), Is.False);
    }

    [Test]
    public async Task Call_should_wait_for_its_own_target_until_there_is_room()
    {
        PeerBacklogs backlogs = new(new FakeTimeProvider());
        Fill(backlogs, 2);
        Task held = backlogs.PaceCallAsync(AddressOf(2), CancellationToken.None).AsTask();
        Task free = backlogs.PaceCallAsync(AddressOf(3), CancellationToken.None).AsTask();
        Assert.That((held.IsCompleted, free.IsCompleted), Is.EqualTo((false, true)));

        backlogs.Remove(AddressOf(2));

        await held;
        Assert.That(backlogs.IsAnyFull, Is.False);
    }

    [Test]
    public async Task Node_should_call_and_publish_at_once_beside_a_member_with_a_full_queue()
    {
        FakeTimeProvider time = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha", options => options.TimeProvider = time);
        Fill(node.Runtime.Sender.Backlogs, 2, 2);

        // The clock stands still, so any pause would last for ever.
        await node.All.GossipAsync(Topic.Create<int>("news"), 1, cluster.Token);
        string answer = await node.All.CallAnyAsync(BuiltInMethods.Ping, "here", null, cluster.Token);

        Assert.That(answer, Is.EqualTo("here"));
    }

    private static bool IsNoneSlow(NodeId member) => false;

    private static NodeAddress AddressOf(int member) => new($"n{member}", 7400);

    private static void Fill(PeerBacklogs backlogs, params int[] members)
    {
        foreach (int member in members.SelectMany(static member => Enumerable.Repeat(member, PeerBacklogs.FullFrom)))
        {
            backlogs.Add(AddressOf(member));
        }
    }

    private static GroupState GroupOf(int count, MemberStatus status = MemberStatus.Alive)
    {
        Member[] members = [.. Enumerable.Range(1, count).Select(i =>
            new Member(new NodeId((ulong)i, (ulong)i), $"n{i}", AddressOf(i), status, 0, []))];
        GroupState group = new("g", new GroupOptions());
        group.Publish(new GroupView("g", 1, members), [], known: true);
        return group;
    }
}
