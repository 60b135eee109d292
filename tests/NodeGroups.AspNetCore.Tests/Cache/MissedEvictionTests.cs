using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Caching;
using NodeGroups.Protocol;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.ManualInstance;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>What one instance's evictions mean for another, which has or has not missed those changes.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class MissedEvictionTests
{
    private readonly FakeTimeProvider _clock = new();

    [Test]
    public void Instance_that_has_missed_nothing_should_lose_nothing_through_a_smaller_limit()
    {
        (ManualInstance large, ManualInstance small) = (new(1, _clock, 4 * Limit), new(2, _clock));
        large.Crawl(3 * Limit);
        long bytes = large.Copy.Log.Bytes;

        small.CatchUp(large);
        Page page = large.Pull(small);

        Assert.That(page.EvictedAge, Is.Null);
        Assert.That(large.Copy.Log.Bytes, Is.EqualTo(bytes));
    }

    [Test]
    public void Instance_that_has_missed_a_removal_should_drop_its_entry([Values] bool isInStep)
    {
        (ManualInstance frozen, ManualInstance full) = (new(1, _clock, 4 * Limit), new(2, _clock));
        full.Set("__MSFT_HCT__*", new string('x', Limit - 100_000));
        full.Set(Key, "ticket");
        frozen.CatchUp(full);
        if (!isInStep)
        {
            frozen.PeerOf(full).Log.FallOutOfStep();
        }

        _clock.Advance(Seconds(1));
        full.Remove(Key);
        full.Crawl(Limit);

        Assert.That(frozen.Pull(full).IsComplete, Is.True);

        Assert.That(frozen.Holds(Key), Is.False);
        Assert.That(frozen.Copy.Log.Bytes, Is.EqualTo(full.Copy.Log.Bytes));
    }

    [Test]
    public void New_instance_should_warn_of_evictions_that_it_has_only_inherited()
    {
        (ManualInstance frozen, ManualInstance full) = (new(1, _clock, 4 * Limit), new(2, _clock));
        full.Set(Key, "ticket");
        frozen.CatchUp(full);
        full.Remove(Key);
        full.Crawl(2 * Limit);
        ManualInstance successor = new(3, _clock, 4 * Limit);
        successor.CatchUp(full);

        frozen.CatchUp(successor);

        Assert.That(frozen.Holds(Key), Is.False);
    }

    /// <summary>The renewal is younger than the mark, and the mark is the youngest change that is evicted.</summary>
    [Test]
    public void Renewal_that_has_crossed_an_evicted_removal_should_reach_no_instance([Values] bool isPulledFirst)
    {
        (ManualInstance frozen, ManualInstance full) = (new(1, _clock, 4 * Limit), new(2, _clock));
        full.Set(Key, "ticket", new DistributedCacheEntryOptions { SlidingExpiration = Seconds(80) });
        frozen.CatchUp(full);
        _clock.Advance(Seconds(20));
        full.Remove(Key);
        _clock.Advance(Seconds(1));
        frozen.Read(Key);
        _clock.Advance(Seconds(0.1));
        frozen.Set("own", "write");
        full.Set("first", new string('x', Limit / 2));
        full.Set("second", new string('x', (Limit / 2) - 500));
        Assert.That(new[] { full.Holds(Key), full.Holds("first") }, Is.EqualTo([false, true]));
        full.Remove("second");
        frozen.PeerOf(full).Log.FallOutOfStep();

        if (isPulledFirst)
        {
            full.CatchUp(frozen);
        }

        frozen.CatchUp(full);
        full.CatchUp(frozen);

        Assert.That(new[] { frozen.Holds(Key), full.Holds(Key) }, Is.All.False);
        Assert.That(new[] { frozen.Holds("own"), full.Holds("own") }, Is.All.True);
    }

    [Test]
    public void Renewal_of_an_instance_that_has_missed_nothing_should_return_an_evicted_entry()
    {
        (ManualInstance reader, ManualInstance full) = (new(1, _clock, 4 * Limit), new(2, _clock));
        reader.Set(Key, "ticket", new DistributedCacheEntryOptions { SlidingExpiration = Seconds(80) });
        full.CatchUp(reader);
        _clock.Advance(Seconds(21));
        for (int i = 0; i < 4; i++)
        {
            full.Crawl(Limit / 2);
            reader.CatchUp(full);
        }

        Assert.That(full.Holds(Key), Is.False);

        reader.Read(Key);
        full.CatchUp(reader);

        Assert.That(full.Read(Key), Is.EqualTo("ticket"));
    }

    /// <summary>The whole cache is replaced while the renewal travels, and its sender may confirm that first.</summary>
    [Test]
    public void Renewal_that_arrives_after_the_eviction_of_its_removal_should_be_dropped(
        [Values(0, 1.9)] double transit, [Values] bool isOvertaken)
    {
        (ManualInstance reader, ManualInstance full) = (new(1, _clock, 4 * Limit), new(2, _clock));
        ManualInstance remover = new(3, _clock, 4 * Limit);
        remover.Set(Key, "ticket", new DistributedCacheEntryOptions { SlidingExpiration = Seconds(80) });
        _clock.Advance(Seconds(20));
        reader.CatchUp(remover, full);
        full.CatchUp(remover, reader);
        remover.Remove(Key);
        remover.Crawl(2 * Limit);
        full.CatchUp(remover);
        _clock.Advance(Seconds(1));
        reader.Read(Key);

        full.Pull(reader, meanwhile: () =>
        {
            _clock.Advance(Seconds(transit));
            reader.CatchUp(isOvertaken ? [remover, full] : []);
        });

        Assert.That(full.Holds(Key), Is.False);
    }

    [Test]
    public void Old_changes_of_a_frozen_instance_should_be_taken_only_if_they_are_tags_or_beat_an_entry()
    {
        (ManualInstance frozen, ManualInstance full) = (new(1, _clock), new(2, _clock));
        full.Set("used", "ticket");
        frozen.CatchUp(full);
        _clock.Advance(Seconds(1));
        frozen.Set(Key, "overwritten");
        frozen.Set("__MSFT_HCT__tag", "invalid");
        frozen.Remove("used");
        _clock.Advance(Seconds(1));
        full.Remove(Key);
        for (int i = 0; i < 4; i++)
        {
            full.Crawl(Limit / 2);
            full.Read("used");
        }

        full.Remove(full.Copy.Log.After(0).Last(static entry => entry.Key != "used").Key);
        full.CatchUp(frozen);

        Assert.That(new[] { full.Read(Key), full.Read("used"), full.Read("__MSFT_HCT__tag") }, Is.EqualTo([null, null, "invalid"]));
        Assert.That(full.Copy.Writers.FindEvicted(frozen.Copy.Self, full.Now)?.Number, Is.EqualTo(1));
    }

    [Test]
    public void New_instance_should_keep_an_entry_that_was_renewed_in_a_burst()
    {
        (ManualInstance full, ManualInstance successor) = (new(1, _clock), new(2, _clock));
        full.Set(Key, "ticket");
        for (int i = 0; i < 4; i++)
        {
            full.Crawl(Limit / 2);
            full.Read(Key);
        }

        successor.CatchUp(full);

        Assert.That(successor.Holds(Key), Is.True);
    }

    [Test]
    public void Write_should_beat_what_its_instance_has_evicted_or_never_had_also_if_its_clock_is_behind([Values] bool hasHadIt)
    {
        FakeTimeProvider fast = new(_clock.Start + Seconds(30));
        (ManualInstance ahead, ManualInstance small) = (new(1, fast, 4 * Limit), new(2, _clock));
        ahead.Set(Key, "ticket");
        small.CatchUp(ahead);
        small.Set("large", new string('x', Limit - 300));
        small.Copy.Log.Forget(small.Copy.Log.Find("large")!);
        ManualInstance writer = hasHadIt ? small : new(3, _clock);
        writer.CatchUp(hasHadIt ? [] : [small]);

        writer.Remove(Key);
        ahead.CatchUp(writer);

        Assert.That(ahead.Read(Key), Is.Null);
    }

    [Test]
    public void Clock_that_is_far_ahead_should_move_the_stamps_of_its_own_keys_alone()
    {
        (ManualInstance wrong, ManualInstance right) = (new(1, new FakeTimeProvider(_clock.Start + Seconds(3600))), new(2, _clock));
        wrong.Set(Key, "old");
        right.CatchUp(wrong);

        right.Set(Key, "new");
        right.Set("other", "new");

        Assert.That(right.Read(Key), Is.EqualTo("new"));
        Assert.That(right.Copy.Log.Find("other")!.Version.Stamp, Is.EqualTo(_clock.Start.UtcTicks));
    }

    [Test]
    public void Write_after_a_burst_should_be_taken_although_its_instance_has_not_confirmed_the_burst()
    {
        FakeTimeProvider slow = new(_clock.Start - Seconds(0.5));
        (ManualInstance full, ManualInstance writer) = (new(1, _clock), new(2, slow, 4 * Limit));
        ManualInstance crawler = new(3, _clock, 4 * Limit);
        writer.CatchUp(full);
        crawler.Crawl(2 * Limit);
        writer.CatchUp(crawler);
        full.CatchUp(crawler);

        writer.Set(Key, "ticket");
        full.CatchUp(writer);

        Assert.That(full.Holds(Key), Is.True);
    }

    [Test]
    public void Last_changes_of_a_dead_writer_should_count_as_known_after_they_have_come_through_another()
    {
        (ManualInstance large, ManualInstance small, ManualInstance dying) = (new(1, _clock, 4 * Limit), new(2, _clock), new(3, _clock));
        large.Set(Key, "ticket");
        large.CatchUp(small, dying);
        dying.Set("last", "unconfirmed");
        small.CatchUp(dying);
        large.Lose(dying);
        large.CatchUp(small);
        large.Crawl(2 * Limit);
        small.CatchUp(large);

        large.PeerOf(small).Log.FallOutOfStep();
        large.CatchUp(small);

        Assert.That(new[] { large.Holds(Key), large.Holds("last") }, Is.All.True);
    }

    [Test]
    public void Departed_writer_should_be_remembered_while_another_instance_can_name_its_evictions([Values] bool hasSeenIt)
    {
        (ManualInstance large, ManualInstance small, ManualInstance departed) = (new(1, _clock, 4 * Limit), new(2, _clock), new(3, _clock));
        large.Set(Key, "ticket");
        departed.Set("replaced", "old");
        small.CatchUp(departed);
        large.CatchUp(departed);
        large.Crawl(2 * Limit);
        small.CatchUp(large);
        large.Set("replaced", "new");
        ManualInstance tested = hasSeenIt ? large : new(4, _clock, 4 * Limit);
        tested.CatchUp(hasSeenIt ? [] : [large, small]);
        HashSet<NodeId> present = [large.Copy.Self, small.Copy.Self];

        _clock.Advance(Seconds(3590));
        tested.Copy.Writers.Prune(present, tested.Now);
        tested.PeerOf(small).Log.FallOutOfStep();
        tested.CatchUp(small);
        Assert.That(tested.Holds(Key), Is.True);

        _clock.Advance(Seconds(20));
        tested.Copy.Writers.Prune(present, tested.Now);
        Assert.That(tested.Copy.Writers.Contains(departed.Copy.Self), Is.False);
        tested.PeerOf(small).Log.FallOutOfStep();
        tested.CatchUp(small);
        Assert.That(tested.Holds(Key), Is.True);
    }

    [Test]
    public void Evictions_of_more_writers_than_a_page_lists_should_still_count()
    {
        (ManualInstance frozen, ManualInstance full) = (new(1, _clock, 4 * Limit), new(2, _clock));
        full.Set(Key, "ticket");
        frozen.CatchUp(full);
        for (ulong number = 3; number < 4 + CacheLimits.EvictedWriters; number++)
        {
            ManualInstance writer = new(number, _clock);
            _clock.Advance(Seconds(1));
            writer.Remove(Key + number);
            writer.Remove(Key);
            full.CatchUp(writer);
            full.Lose(writer, CallResult.Stopping);
        }

        full.Crawl(2 * Limit);
        frozen.CatchUp(full);

        Assert.That(frozen.Holds(Key), Is.False);
    }

    [Test]
    public void Larger_source_should_come_first_while_it_is_awaited()
    {
        (ManualInstance large, ManualInstance small, ManualInstance joining) = (new(1, _clock, 4 * Limit), new(2, _clock), new(3, _clock));
        large.Crawl(Limit);
        small.CatchUp(large);
        joining.PeerOf(large);
        joining.Pull(small);
        Assert.That(joining.Roster.HasLargerSource(joining.PeerOf(small), joining.Now), Is.True);
        Assert.That(
            joining.Roster.HasLargerSource(joining.PeerOf(small), joining.Now + CacheLimits.LeaseDuration), Is.False);

        joining.Pull(large);
        Assert.That(joining.Roster.HasLargerSource(joining.PeerOf(small), joining.Now), Is.True);
        Assert.That(joining.Roster.HasLargerSource(joining.PeerOf(large), joining.Now), Is.False);
        joining.CatchUp(large);
        Assert.That(joining.Roster.HasLargerSource(joining.PeerOf(small), joining.Now), Is.False);
    }
}
