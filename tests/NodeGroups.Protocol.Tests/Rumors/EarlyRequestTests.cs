using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>The requests of a joining node arrive before it is in the view.</summary>
internal sealed class EarlyRequestTests
{
    private static readonly GroupGossipOptions s_push = new(GossipStrategies.Push(), Fanout.Constant(3));
    private static readonly ReceiptRequest s_request = new("g", After: 1, Last: 1, Confirmed: 0);

    [TestCase(0.5, ExpectedResult = 1)]
    [TestCase(2, ExpectedResult = 0)]
    public int Request_should_be_answered_once_if_its_sender_joins_soon(double seconds)
    {
        GossipProbe probe = new(0);
        probe.SetView(s_push, 0);
        probe.Receive(1, s_request);

        probe.SetView(s_push, 0, 2);
        probe.SetViewAt(seconds, s_push, 0, 1, 2);
        probe.SetViewAt(seconds, s_push, 0, 1);

        return probe.SentOf<Receipt>().Count();
    }

    [TestCase(0.5, ExpectedResult = 0)]
    [TestCase(2, ExpectedResult = 1)]
    public int Requests_of_a_node_that_never_joins_should_fill_the_room_only_briefly(double seconds)
    {
        GossipProbe probe = new(0);
        probe.SetView(s_push, 0);
        for (int i = 0; i < 1000; i++)
        {
            probe.Receive(2, s_request);
        }

        probe.Receive(1, s_request, seconds);
        probe.SetViewAt(seconds, s_push, 0, 1);

        return probe.SentOf<Receipt>().Count();
    }
}
