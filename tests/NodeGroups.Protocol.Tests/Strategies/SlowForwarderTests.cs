using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>How a tree forwards a rumor of member 0 while some members count as slow.</summary>
internal sealed class SlowForwarderTests
{
    private const int Members = 14;

    [Test]
    public void Each_responsive_member_should_get_one_copy_without_any_slow_member([Values(1, 2, 3)] int children)
    {
        IEnumerable<int[]> slowSets =
            from first in Enumerable.Range(1, Members - 1)
            from second in Enumerable.Range(first, Members - first)
            from third in Enumerable.Range(second, Members - second)
            select new[] { first, second, third };
        foreach (int[] slow in slowSets)
        {
            IEnumerable<int> receivers = Spread(children, slow).Select(static copy => copy.To);

            Assert.That(
                receivers, Is.EquivalentTo(Enumerable.Range(1, Members - 1)), $"slow: {string.Join(", ", slow)}");
        }
    }

    [Test]
    public void Slow_member_should_cost_the_origin_no_further_copy([Range(1, Members - 1)] int slow) =>
        Assert.That(Spread(children: 3, [slow]).Count(static copy => copy.From == 0), Is.EqualTo(3));

    /// <summary>Returns all copies that are sent before any slow member forwards.</summary>
    private static List<(int From, int To)> Spread(int children, int[] slow)
    {
        List<(int From, int To)> copies = [];
        GossipProbe origin = Start(0);
        origin.Publish(bytes: 20_000);
        Forward(0, origin);
        return copies;

        GossipProbe Start(int member)
        {
            GossipStrategy tree = GossipStrategies.Tree(new TreeOptions { Arity = Fanout.Constant(children) });
            GossipProbe node = new(member);
            node.SetView(new GroupGossipOptions(tree, Fanout.Log(1)), [.. Enumerable.Range(0, Members)]);
            node.Slow.UnionWith(slow.Select(GossipProbe.IdOf));
            return node;
        }

        void Forward(int from, GossipProbe sender)
        {
            foreach ((Peer peer, ProtocolMessage message) in sender.Sent.Where(static sent => sent.Message is RumorMessage))
            {
                int to = Enumerable.Range(0, Members).Single(member => GossipProbe.IdOf(member) == peer.Id);
                copies.Add((from, to));
                if (!slow.Contains(to))
                {
                    GossipProbe receiver = Start(to);
                    receiver.Receive(from, (RumorMessage)message);
                    Forward(to, receiver);
                }
            }
        }
    }
}
