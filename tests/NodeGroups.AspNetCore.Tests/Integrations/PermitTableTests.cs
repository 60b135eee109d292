using Microsoft.Extensions.Time.Testing;
using NodeGroups.RateLimiting;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class PermitTableTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly PermitTable _table;
    private int _warnings;

    public PermitTableTests() => _table = new PermitTable(_clock, () => _warnings++);

    [Test]
    public void Flood_of_keys_should_keep_running_counts_and_a_bounded_table_and_warn_once()
    {
        Assert.That(Take(key: 0, requests: 6), Is.EqualTo(6));

        Flood(first: 1, count: 3 * PermitTable.KeyLimit);

        Assert.That(_table.List(), Has.Count.EqualTo(PermitTable.KeyLimit));
        Assert.That(Take(key: 0, requests: 20), Is.EqualTo(4));
        Assert.That(_warnings, Is.EqualTo(1));
    }

    [Test]
    public void Key_that_shares_a_counter_should_keep_it_when_the_table_has_room_again()
    {
        Flood(first: 1, count: PermitTable.KeyLimit);
        _clock.Advance(Seconds(30));
        Assert.That(Take(key: 0, requests: 20), Is.EqualTo(10));

        _clock.Advance(Seconds(31));
        Assert.That(Take(key: 0, requests: 20), Is.Zero);

        _clock.Advance(Seconds(30));
        Assert.That(Take(key: 0, requests: 20), Is.EqualTo(10));
        Assert.That(_table.List(), Has.Count.EqualTo(1));
    }

    [Test]
    public void Counts_should_merge_alike_in_any_order_and_end_with_their_window([Values] bool isHigherFirst)
    {
        Array.ForEach<int>(isHigherFirst ? [7, 3, 7] : [3, 7, 3], used => _table.Merge(new PermitCount(KeyOf(0), used, Seconds(20))));

        Assert.That(Take(key: 0, requests: 20), Is.EqualTo(3));
        _clock.Advance(Seconds(20));
        Assert.That(Take(key: 0, requests: 20), Is.EqualTo(10));
    }

    [TestCase(0.01, 9)]
    [TestCase(5, 3)]
    public void Count_should_enter_a_new_window_unless_it_was_ending(double secondsLeft, int permitsLeft)
    {
        Take(key: 0, requests: 1);

        _table.Merge(new PermitCount(KeyOf(0), Used: 7, Seconds(secondsLeft)));

        Assert.That(Take(key: 0, requests: 20), Is.EqualTo(permitsLeft));
    }

    private static PermitKey KeyOf(ulong key) => new(High: 1, key, Seconds(60));

    private int Take(ulong key, int requests) =>
        Enumerable.Range(0, requests).Count(_ => _table.Take(new PermitRequest(new PermitCount(KeyOf(key), 0, default), Permits: 1, Limit: 10)).IsGranted);

    private void Flood(ulong first, int count)
    {
        for (ulong key = first; key < first + (ulong)count; key++)
        {
            Take(key, requests: 1);
        }
    }
}
