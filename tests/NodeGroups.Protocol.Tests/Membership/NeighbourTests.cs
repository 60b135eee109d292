using NodeGroups.Gossip;
using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Membership;

/// <summary>The few members with which a node of a large cluster talks.</summary>
internal sealed class NeighbourTests
{
    [Test]
    public void Neighbours_should_be_mutual_and_the_ends_of_the_first_ways_of_gossip([Values(33, 200)] int count)
    {
        Member[] members = [.. Enumerable.Range(1, count).Select(number => LoneMachine.Record(number))];
        GroupView view = new(GroupName.All, 1, members);
        foreach (NodeId self in members.Select(member => member.Id))
        {
            GossipMembers table = new(view, self, former: null);
            NodeId[] neighbours = Neighbours.Find(self, members);
            IEnumerable<NodeId> ends = Enumerable.Range(0, Neighbours.Count)
                .Select(copy => table[table.FindOnRing(Neighbours.OffsetOf(self.Low, copy, count))].Id);

            Assert.That(ends.Distinct(), Is.EquivalentTo(neighbours));
            Assert.That(neighbours.All(other => Neighbours.Find(other, members).Contains(self)));
        }
    }

    [TestCase(32, 31)]
    [TestCase(33, 8)]
    public void Node_should_probe_all_members_only_in_a_small_cluster(int members, int mostProbed)
    {
        LoneMachine node = Among(members);

        Assert.That(ProbeFor(node, seconds: 70), Has.Count.InRange(mostProbed - 2, mostProbed));
    }

    [Test]
    public void Node_should_probe_a_new_neighbour_within_two_rounds()
    {
        LoneMachine node = Among(60);
        HashSet<NodeId> before = ProbeFor(node, seconds: 20);
        node.Hear(2, [.. before.Select(id => LoneMachine.Record((int)id.Low, MemberStatus.Left, 1))]);

        Assert.That(ProbeFor(node, seconds: 16), Is.EquivalentTo(Neighbours.Find(LoneMachine.Id(1), node.All.Members)));
    }

    [Test]
    public void Node_without_its_neighbours_should_turn_to_the_members_that_reach_it()
    {
        LoneMachine node = Among(200);
        Member[] all = [.. Enumerable.Range(1, 200).Select(number => LoneMachine.Record(number))];
        NodeId[] neighbours = Neighbours.Find(all[0].Id, all);
        Peer[] reaching = [.. all[1..].ExceptBy(neighbours, one => one.Id).Take(6).Select(one => one.ToPeer())];
        Array.ForEach(reaching, peer => node.Receive(peer, new Ping(7, [])));

        for (int step = 1; step <= 100; step++)
        {
            node.AdvanceTo(TimeSpan.FromMilliseconds(100 * step));
        }

        IEnumerable<Peer> helpers = node.Effects.Sent.Where(sent => sent.Message is PingRequest).Select(sent => sent.To);
        Assert.That(helpers.Distinct(), Is.Not.Empty.And.SubsetOf(reaching));
    }

    [TestCase(1, true)]
    [TestCase(20, false)]
    public void Only_the_first_members_should_keep_asking_a_name_at_which_a_member_answers(int self, bool keepsAsking)
    {
        NodeAddress name = new("seed.example", 7400);
        LoneMachine node = new(name);
        Member[] others = [.. Enumerable.Range(2, 50).Select(number => new Member(
            new NodeId(number <= self ? 0UL : 1UL, (ulong)number), $"n{number}", NodeAddress.Loopback(number),
            MemberStatus.Alive, 0, []))];
        node.Receive(others[0].ToPeer(), new Sync(IsRequest: false, IsLast: true, others));
        int asked = 0;

        ProbeFor(node, seconds: 60, to =>
        {
            asked += to.Address == name ? 1 : 0;
            return to.Address == name ? others[0].ToPeer() : to;
        });

        Assert.That(asked, keepsAsking ? Is.GreaterThan(4) : Is.EqualTo(1));
    }

    private static LoneMachine Among(int members)
    {
        LoneMachine node = new();
        node.Hear(2, [.. Enumerable.Range(2, members - 1).Select(number => LoneMachine.Record(number))]);
        return node;
    }

    /// <summary>Answers all pings for a time, and returns the members that got one.</summary>
    private static HashSet<NodeId> ProbeFor(LoneMachine node, int seconds, Func<Peer, Peer>? answererOf = null)
    {
        HashSet<NodeId> probed = [];
        for (int step = 0; step < 10 * seconds; step++)
        {
            node.Effects.Sent.Clear();
            node.AdvanceTo(node.Now - MonotonicTime.Zero + TimeSpan.FromMilliseconds(100));
            foreach ((Peer to, ProtocolMessage message) in node.Effects.Sent.ToArray())
            {
                if (message is Ping ping)
                {
                    probed.Add(to.Id);
                    node.Receive(answererOf?.Invoke(to) ?? to, new Ack(ping.Sequence, []));
                }
            }
        }

        return probed;
    }
}
