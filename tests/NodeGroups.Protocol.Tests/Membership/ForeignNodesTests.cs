using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Membership;

internal sealed class ForeignNodesTests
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
}
