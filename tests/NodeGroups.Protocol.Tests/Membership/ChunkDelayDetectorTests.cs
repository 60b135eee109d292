using NodeGroups.Protocol;
using NodeGroups.Tests.Gossip;

namespace NodeGroups.Tests.Membership;

public sealed class ChunkDelayDetectorTests
{
    [TestCase(new[] { 1, 1 }, new[] { 10.0, 11 }, 12, ExpectedResult = false)]
    [TestCase(new[] { 1, 2 }, new[] { 10.0, 11 }, 12, ExpectedResult = true)]
    [TestCase(new[] { 1, 2 }, new[] { 10.0, 11 }, 20, ExpectedResult = false)]
    [TestCase(new[] { 1, 2, 2 }, new[] { 10.0, 11, 19 }, 20, ExpectedResult = false)]
    [TestCase(new[] { 1, 2, 3 }, new[] { 19.0, 1, 18 }, 20, ExpectedResult = true)]
    public bool Late_chunks_of_two_members_should_show_a_full_link_for_a_while(int[] members, double[] heardAt, int second)
    {
        ChunkDelayDetector chunks = new();

        foreach ((int member, double at) in members.Zip(heardAt))
        {
            chunks.Record(GossipProbe.IdOf(member), GossipProbe.At(at));
        }

        return chunks.IsLinkSaturated(GossipProbe.At(second), new MembershipSettings());
    }
}
