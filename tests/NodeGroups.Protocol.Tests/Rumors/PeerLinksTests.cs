using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

internal sealed class PeerLinksTests
{
    [TestCase(false, ExpectedResult = 3)]
    [TestCase(true, ExpectedResult = 0)]
    public int Link_at_rest_should_be_pinged_twice_a_minute_unless_it_carries_updates(bool hasUpdates)
    {
        CheckingNode node = new(members: 2);
        int pings = 0;
        while (node.Seconds < 100)
        {
            node.Run(10);
            pings += node.ReceiversOf<Ping>().Length;
            if (hasUpdates)
            {
                node.ReceiveUpdate(from: 1);
            }
        }

        return pings;
    }

    [TestCase(MemberStatus.Alive, ExpectedResult = 1)]
    [TestCase(MemberStatus.Left, ExpectedResult = 0)]
    public int Ping_should_count_as_missed_despite_an_update_unless_the_member_has_left(MemberStatus status)
    {
        CheckingNode node = new(members: 2) { Unreachable = { 1 } };
        node.Links.Query(GossipProbe.IdOf(1));

        node.SetStatus(status, 1);
        node.ReceiveUpdate(from: 1);
        node.Run(2.5);

        return node.Links.MissesOf(GossipProbe.IdOf(1));
    }

    [Test]
    public void Query_should_count_as_missed_only_when_the_prober_says_so()
    {
        CheckingNode node = new(members: 2) { Unreachable = { 1 }, IsLate = true };
        node.Links.Query(GossipProbe.IdOf(1));

        node.Run(10);
        Assert.That(node.Links.MissesOf(GossipProbe.IdOf(1)), Is.Zero);

        node.IsLate = false;
        node.Run(2.5);
        Assert.That(node.Links.MissesOf(GossipProbe.IdOf(1)), Is.EqualTo(1));
    }

    [Test]
    public void Check_should_ping_a_member_once_and_a_former_one_never()
    {
        CheckingNode node = new(members: 3);
        node.SetStatus(MemberStatus.Left, 2);

        Array.ForEach([1, 1, 2], peer => node.Links.Query(GossipProbe.IdOf(peer)));

        Assert.That(node.ReceiversOf<Ping>(), Is.EqualTo([1]));
    }

    [Test]
    public void Node_should_wake_for_checks_until_it_is_alone_and_has_forgotten_its_links()
    {
        CheckingNode node = new(members: 2);
        node.Run(5);
        Assert.That(node.Links.Deadline, Is.EqualTo(GossipProbe.At(10)));

        node.SetStatus(MemberStatus.Left, 1);
        node.ReceiveUpdate(from: 1);
        node.SetView(0);
        node.Run(5);
        Assert.That(node.Links.Deadline, Is.EqualTo(GossipProbe.At(15)));

        node.Run(60);
        Assert.That(node.Links.Deadline.IsNever, Is.True);
    }
}
