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

    [Test]
    public void Window_that_an_instance_started_alone_should_end_with_that_of_the_owner()
    {
        Take(key: 0, requests: 1);
        _table.Merge(new PermitCount(KeyOf(0), Used: 9, Seconds(20)));

        _clock.Advance(Seconds(20));

        Assert.That(Take(key: 0, requests: 20), Is.EqualTo(10));
    }

    [Test]
    public void Window_that_late_requests_have_started_at_the_owner_should_end_with_that_of_their_sender()
    {
        // They had timed out a second before they arrived, so their sender counts none of them as used.
        Take(key: 0, requests: 9);
        _table.Take(new PermitRequest(new PermitCount(KeyOf(0), Used: 0, Seconds(59)), Permits: 1, Limit: 10));

        _clock.Advance(Seconds(59));

        Assert.That(Take(key: 0, requests: 20), Is.EqualTo(10));
    }

    [Test]
    public void Count_that_overlaps_the_window_before_should_not_be_charged_again([Values(0, 1)] int takenSince, [Values(3, 45)] int secondsLeft)
    {
        Take(key: 0, requests: 9);
        _clock.Advance(Seconds(65));
        Take(key: 0, takenSince);

        _table.Merge(new PermitCount(KeyOf(0), Used: 8, Seconds(secondsLeft)));

        Assert.That(Take(key: 0, requests: 20), Is.EqualTo(10 - takenSince));
    }

    [TestCase(0, 5)]
    [TestCase(4, 5)]
    [TestCase(7, 7)]
    public void Unanswered_requests_should_be_charged_once_although_a_later_count_holds_them(int laterCount, int used)
    {
        _table.Merge(new PermitCount(KeyOf(0), Used: 2, Seconds(50)));
        PermitRequest request = new(_table.Find(KeyOf(0)), Permits: 1, Limit: 10);
        _table.Merge(new PermitCount(KeyOf(0), laterCount, Seconds(50)));

        PermitReply[] answers =
            [.. Enumerable.Range(0, 3).Select(_ => _table.Take(request, DecisionSource.OwnerTimedOut))];

        Assert.That(answers[^1], Is.EqualTo(new PermitReply(IsGranted: true, new PermitCount(KeyOf(0), used, Seconds(50)))));
        Assert.That(_table.List().Single().Used, Is.EqualTo(Math.Max(2, laterCount)), "A hand-over must not overtake them.");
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
