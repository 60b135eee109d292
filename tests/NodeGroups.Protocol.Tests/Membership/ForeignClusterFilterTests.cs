using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Membership;

internal sealed class ForeignClusterFilterTests
{
    private const uint SequenceOfSearch = uint.MaxValue;

    [TestCase(10, ExpectedResult = true)]
    [TestCase(1000, ExpectedResult = false)]
    public bool Searcher_should_be_remembered_unless_very_many_send_no_ping(int searchers)
    {
        LoneMachine node = new();
        node.HearItself(LoneMachine.Record(2));
        Peer[] foreign = [.. Enumerable.Range(3, searchers).Select(static number => LoneMachine.Record(number).ToPeer())];
        Array.ForEach(foreign, peer => node.Receive(peer, new ClusterSample([peer.Id], [peer.Address])));

        node.Receive(foreign[0], new Ping(SequenceOfSearch, []));

        return !node.Effects.Sent.Any(static sent => sent.Message is Ack);
    }

    [TestCase(50, ExpectedResult = true)]
    [TestCase(70, ExpectedResult = false)]
    public bool Searcher_should_be_answered_if_it_knows_a_member_from_before_this_nodes_time(int known)
    {
        LoneMachine node = new();
        Member member = LoneMachine.Record(2);
        Peer searcher = LoneMachine.Record(3).ToPeer();
        node.HearItself(member);
        node.Receive(member.ToPeer(), new ClusterSample([member.Id, LoneMachine.Id(50)], [member.Address]));
        node.Receive(member.ToPeer(), new ClusterSample([member.Id, LoneMachine.Id(60)], [member.Address]));

        node.Receive(searcher, new ClusterSample([searcher.Id, LoneMachine.Id(known)], [searcher.Address]));
        node.Receive(searcher, new Ping(SequenceOfSearch, []));

        return node.Effects.Sent.Any(static sent => sent.Message is Ack);
    }

    [Test]
    public void Samples_should_name_a_lost_member_although_the_present_ones_would_fill_them()
    {
        LoneMachine node = new();
        node.Hear(2, [.. Enumerable.Range(2, 40).Select(static number => LoneMachine.Record(number))]);
        node.HearItself(LoneMachine.Record(3));
        node.AdvanceTo(TimeSpan.FromSeconds(0.5));
        node.HearOfKill(from: 2, killed: 3);

        foreach (Member joining in Enumerable.Range(50, 10).Select(static number => LoneMachine.Record(number)))
        {
            node.Receive(joining.ToPeer(), new Sync(IsRequest: true, IsLast: true, [joining]));
        }

        node.AdvanceTo(TimeSpan.FromSeconds(1));
        IEnumerable<ClusterSample> samples = node.Effects.Sent.Select(static sent => sent.Message).OfType<ClusterSample>();
        Assert.That(samples.SelectMany(static sample => sample.Members), Does.Contain(LoneMachine.Id(3)));
    }
}
