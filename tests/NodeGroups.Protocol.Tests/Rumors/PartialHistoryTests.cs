using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>A joining node first learns of an origin from a member that has only the oldest part of its rumors.</summary>
internal sealed class PartialHistoryTests
{
    private const int Member = 3;
    private const int Departed = 9;

    [TestCase(Departed, 1, ExpectedResult = 0)]
    [TestCase(Departed, 31, ExpectedResult = 5, Description = "The rumors may be younger than the application.")]
    [TestCase(Member, 1, ExpectedResult = 5)]
    public long Expired_rumors_should_count_as_lost_unless_they_are_from_before_the_join(int origin, int second)
    {
        GossipProbe probe = new(0);
        probe.SetView(GroupGossipOptions.Default, 0, 1, 2, Member);
        probe.Receive(1, Offer(oldest: 100, last: 101));

        for (int vote = 0; vote < 4; vote++)
        {
            probe.Receive(1 + (vote % 2), Offer(oldest: 107, last: 200), second);
        }

        return probe.Counters.RumorsLost;

        GossipDigest Offer(ulong oldest, ulong last) =>
            new("g", WantsReply: false, [new DigestEntry(GossipProbe.IdOf(origin), oldest, last, [])]);
    }
}
