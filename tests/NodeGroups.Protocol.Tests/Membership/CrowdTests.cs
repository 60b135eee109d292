using NodeGroups.Protocol.Membership;

namespace NodeGroups.Protocol.Tests.Membership;

/// <summary>When a node takes joins for a crowd.</summary>
internal sealed class CrowdTests
{
    [TestCase(1, 100, false)]
    [TestCase(1, 101, true)]
    [TestCase(300, 449, false)]
    [TestCase(300, 450, true)]
    public void Crowd_should_be_a_growth_by_half_to_more_than_a_hundred(int before, int after, bool isCrowd)
    {
        Crowd crowd = new(new MembershipSettings());

        for (int members = before + 1; members <= after; members++)
        {
            crowd.OnArrival(members, At(1));
        }

        Assert.That(crowd.IsActive, Is.EqualTo(isCrowd));
    }

    [TestCase(5, 15)]
    [TestCase(1000, 61)]
    public void Crowd_should_end_ten_intervals_after_the_last_join_or_after_sixty(int lastJoin, int end)
    {
        Crowd crowd = new(new MembershipSettings());
        crowd.OnArrival(2, At(1));
        int second = 1;

        for (; !crowd.TryEnd(At(second)) && second < 1000; second++)
        {
            if (second <= lastJoin)
            {
                crowd.OnArrival(200 + second, At(second));
            }
        }

        crowd.OnArrival(200 + second, At(second));
        Assert.That((second, crowd.IsActive), Is.EqualTo((end, false)));
    }

    private static MonotonicTime At(int second) => MonotonicTime.FromOrigin(TimeSpan.FromSeconds(second));
}
