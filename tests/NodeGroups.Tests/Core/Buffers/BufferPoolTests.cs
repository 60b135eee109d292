using Microsoft.Extensions.Time.Testing;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

internal sealed class BufferPoolTests
{
    [TestCase(9, 2)]
    [TestCase(10, 0)]
    public void Pool_should_keep_arrays_within_its_limit_and_time(int seconds, int kept)
    {
        FakeTimeProvider time = new();
        BufferPool pool = new(2 * 16_384, time);
        byte[][] first = RentThree();

        Array.ForEach(first, pool.Return);
        time.Advance(TimeSpan.FromSeconds(seconds));

        Assert.That(RentThree().Intersect(first).Count(), Is.EqualTo(kept));

        byte[][] RentThree() => [pool.Rent(8193), pool.Rent(10_000), pool.Rent(16_384)];
    }
}
