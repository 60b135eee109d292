using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>Node 0 publishes large payloads, of which node 1 confirms the descriptions and then requests no chunk.</summary>
public sealed class PayloadWindowTests
{
    private const int Count = 20;

    [TestCase(true, true, ExpectedResult = 8, Description = "Its requests may stand behind its own chunks.")]
    [TestCase(true, false, ExpectedResult = Count, Description = "It has frozen.")]
    [TestCase(false, true, ExpectedResult = Count, Description = "Its acknowledgements may never arrive.")]
    public int Member_should_hold_payloads_while_it_is_heard_if_it_has_confirmed_one(bool hasConfirmed, bool isHeard)
    {
        GossipProbe probe = new(0, runBytes: 4096);
        probe.SetView(new GroupGossipOptions(GossipStrategies.Broadcast, Fanout.Constant(3)), 0, 1);
        for (int i = 0; i < Count; i++)
        {
            probe.Publish(bytes: 100_000);
        }

        for (ulong sequence = 1; sequence <= 2 && hasConfirmed; sequence++)
        {
            probe.Receive(1, new GossipChunkPull("g", probe.Id, sequence, Waits: true, []));
        }

        for (double now = 0; now < 20; now += 0.05)
        {
            probe.Engine.Advance(GossipProbe.At(now));
            if (isHeard || now == 0)
            {
                probe.Receive(1, new Receipt("g", (ulong)probe.Names.Count), now);
            }
        }

        return probe.Names.Count;
    }
}
