using NodeGroups.Caching;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class PageSizeControllerTests
{
    private const int Fast = 100_000_000;

    private readonly PageSizeController _size = new(CacheLimits.PageBytes);
    private TimeSpan _now;

    [TestCase(0.001, 3)]
    [TestCase(0.3, 4)]
    [TestCase(1.7, 4)]
    public void Pages_should_soon_be_whole_on_a_fast_link_whatever_its_round_trip(double roundTrip, int pages)
    {
        Assert.That(Send(pages, roundTrip, Fast)[^1], Is.EqualTo(CacheLimits.PageBytes));
    }

    [Test]
    public void Pages_should_take_a_tick_on_a_thin_link([Values(8200, 100_000)] int rate, [Values] bool wasFast)
    {
        Send(wasFast ? 5 : 0, roundTrip: 0.001, Fast);

        int[] sizes = Send(12, roundTrip: 0.001, rate);

        Assert.That(sizes[(wasFast ? 3 : 0)..].Max(), Is.LessThan(rate));
        Assert.That(sizes[^2..].Max(), Is.InRange(rate / 4, rate / 2));
    }

    /// <returns>The sizes of the pages.</returns>
    private int[] Send(int pages, double roundTrip, int rate)
    {
        int[] sizes = new int[pages];
        for (int i = 0; i < pages; i++)
        {
            EntryPart part = new() { Key = string.Empty };
            sizes[i] = _size.GetCapacity(part.Key);
            _size.OnSent(new Page([part with { Bytes = new byte[sizes[i] - part.Size] }], 0, IsComplete: false), _now);
            TimeSpan taken = Seconds(roundTrip + ((double)sizes[i] / rate));
            _now += taken;
            _size.OnPull(hasArrived: taken < CacheLimits.LeaseDuration, _now);
        }

        return sizes;
    }
}
