using CustomStrategySample;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>The strategy that the manual shows.</summary>
internal sealed class SampleStrategyTests
{
    [Test]
    public void Every_rumor_should_go_to_the_only_member_in_another_rack([Range(1, 4)] int far)
    {
        GossipProbe probe = new(0);
        Member[] members = [.. GossipProbe.View("g", 1, 0, 1, 2, 3, 4).Current.Members.Select(PutInRack)];
        GossipStrategy strategy = GossipStrategies.Custom("neighbours", () => new NeighboursAndAStranger());
        probe.Engine.SetView(
            new GroupViewChange(new GroupView("g", 1, members), members, [], []),
            new GroupGossipOptions(strategy, Fanout.Log()),
            GossipProbe.At(0));

        for (int i = 0; i < 20; i++)
        {
            probe.Publish();
        }

        Assert.That(
            probe.Sent.Count(sent => sent.Message is RumorMessage && sent.To.Id == GossipProbe.IdOf(far)), Is.EqualTo(20));

        Member PutInRack(Member member) =>
            member.With(new Dictionary<string, string> { ["rack"] = member.Id == GossipProbe.IdOf(far) ? "far" : "near" });
    }
}
