using NodeGroups.Caching;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

internal sealed class PageSizeTests
{
    [TestCase(0.001, 100_000_000, 256, 256)]
    [TestCase(1.7, 100_000_000, 256, 256)]
    [TestCase(0.001, 100_000, 16, 80)]
    [TestCase(0.001, 5_000, 2, 8)]
    public void Pages_should_follow_the_rate_of_the_link_and_not_its_round_trip(double roundTrip, int rate, int fewest, int most)
    {
        PageSize size = new(CacheLimits.PageBytes);
        TimeSpan now = TimeSpan.Zero;

        for (int i = 0; i < 20; i++)
        {
            EntryPart part = new() { Key = string.Empty };
            int room = size.GetRoom(part.Key);
            size.OnSent(new Page([part with { Bytes = new byte[room - part.Size] }], 0, IsComplete: false), now);
            TimeSpan taken = Seconds(roundTrip + ((double)room / rate));
            now += taken;
            size.OnPull(hasArrived: taken < CacheLimits.Lease, now);
        }

        Assert.That(size.GetRoom(string.Empty), Is.InRange(fewest << 10, most << 10));
    }
}
