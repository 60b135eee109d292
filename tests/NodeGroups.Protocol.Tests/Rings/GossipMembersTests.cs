using NodeGroups.Gossip;
using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Rings;

internal sealed class GossipMembersTests
{
    private static readonly Member[] s_members =
        [.. Enumerable.Range(1, 5).Select(static number => LoneMachine.Record(number))];

    [Test]
    public void Table_should_keep_its_rings_when_only_a_status_changes()
    {
        GossipMembers former = Create(s_members, former: null);

        GossipMembers table = Create([.. s_members[..4], s_members[4].With(MemberStatus.Suspect)], former);

        Assert.That(table.Rings, Is.SameAs(former.Rings));
        Assert.That(table.IsSuspected(4));
    }

    [Test]
    public void Members_should_keep_their_states_when_one_replaces_another()
    {
        GossipMembers former = Create(s_members[..4], former: null);
        for (int i = 0; i < former.Count; i++)
        {
            former.StateOf(i) = former[i].Id.Low;
        }

        GossipMembers table = Create([s_members[0], .. s_members[2..]], former);

        Assert.That(
            Enumerable.Range(0, table.Count).Select(i => (table[i].Id.Low, table.StateOf(i))),
            Is.EqualTo(new (ulong, ulong)[] { (1, 1), (3, 3), (4, 4), (5, 0) }));
    }

    private static GossipMembers Create(Member[] members, GossipMembers? former) =>
        new(new GroupView(GroupName.All, 1, members), LoneMachine.Id(1), former);
}
