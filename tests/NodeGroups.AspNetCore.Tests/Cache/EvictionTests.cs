using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Caching;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.ManualInstance;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Which entries a full copy keeps.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class EvictionTests
{
    private readonly FakeTimeProvider _clock = new();

    [TestCase(null, null)]
    [TestCase(3600, null)]
    [TestCase(null, 1200)]
    [TestCase(600, 1200)]
    public void Entry_in_use_should_outlive_unused_ones_on_all_instances(int? absolute, int? sliding)
    {
        (ManualInstance reader, ManualInstance writer) = (new(1, _clock), new(2, _clock));
        DistributedCacheEntryOptions options = new()
        {
            AbsoluteExpirationRelativeToNow = absolute is null ? null : Seconds(absolute.Value),
            SlidingExpiration = sliding is null ? null : Seconds(sliding.Value),
        };
        writer.Set("used", "ticket", options);
        writer.Set("unused", "ticket", options);

        for (int i = 0; i < 8; i++)
        {
            writer.Crawl(Limit / 2);
            reader.CatchUp(writer);
            Assert.That(reader.Read("used"), Is.EqualTo("ticket"));
            writer.CatchUp(reader);
        }

        Assert.That(writer.Read("used"), Is.EqualTo("ticket"));
        Assert.That(new[] { reader.Holds("unused"), writer.Holds("unused") }, Is.All.False);
        Assert.That(writer.Copy.Log.Bytes, Is.InRange(0.95 * Limit, Limit));
        Assert.That(writer.Copy.Log.Evictions, Is.GreaterThan(150));
        _clock.Advance(Seconds(3601));
        Assert.That(writer.Read("used"), absolute is null && sliding is null ? Is.Not.Null : Is.Null);
    }

    [Test]
    public void Read_should_not_renew_an_entry_that_has_time_and_room()
    {
        ManualInstance instance = new(1, _clock);
        instance.Set("endless", "entry", new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.MaxValue });
        instance.Set("sliding", "entry", new DistributedCacheEntryOptions { SlidingExpiration = Seconds(80) });
        _clock.Advance(Seconds(9));

        Assert.That((instance.Read("endless"), instance.Read("sliding")), Is.EqualTo(("entry", "entry")));
        Assert.That(instance.Copy.Written, Is.EqualTo(2));
    }

    [Test]
    public void Removal_by_prefix_should_reach_an_entry_that_is_renewed_meanwhile_and_no_other_key()
    {
        ManualInstance instance = new(1, _clock, 4 * Limit);
        instance.Set("other", "entry");
        for (int i = 0; i < 2000; i++)
        {
            instance.Set($"page-{i}", "entry", new DistributedCacheEntryOptions { SlidingExpiration = Seconds(80) });
        }

        _clock.Advance(Seconds(20));
        int removed = 0;
        int steps = 0;
        for (long? next = 0; next is { } position && steps < 10; steps++)
        {
            RemovedEntries step = instance.Copy.RemoveNext("page-", position, instance.Now);
            (removed, next) = (removed + step.Count, step.Next);
            instance.Read("page-1999");
        }

        Assert.That((removed, steps, instance.Copy.Log.Values), Is.EqualTo((2000, 2, 1)));
    }

    [Test]
    public void Read_should_renew_for_a_smaller_limit_elsewhere()
    {
        (ManualInstance reader, ManualInstance small) = (new(1, _clock, 3 * Limit), new(2, _clock));
        reader.Set(Key, "ticket");
        reader.CatchUp(small);

        for (int i = 0; i < 20; i++)
        {
            reader.Crawl(Limit / 4);
            reader.Read(Key);
            small.CatchUp(reader);
            Assert.That(small.Holds(Key), Is.True);
        }

        reader.Lose(small);
        Assert.That(reader.Copy.SmallestLimit, Is.EqualTo(3 * Limit));
    }

    [TestCase(0.45)]
    [TestCase(0.95)]
    public void Reads_should_stop_renewing_when_nothing_is_written(double share)
    {
        ManualInstance instance = new(1, _clock);
        instance.Crawl((int)(share * Limit));
        string[] keys = [.. instance.Copy.Log.After(0).Select(static entry => entry.Key)];
        long written = instance.Copy.Written;

        for (int i = 0; i < 20; i++)
        {
            Array.ForEach(keys, key => instance.Read(key));
        }

        Assert.That(instance.Copy.Written - written, share < 0.5 ? Is.Zero : Is.InRange(1, keys.Length));
    }

    [Test]
    public void Instance_that_merges_late_should_evict_the_oldest_and_take_nothing_from_the_others()
    {
        (ManualInstance full, ManualInstance late) = (new(1, _clock), new(2, _clock));
        full.Crawl(Limit);
        _clock.Advance(Seconds(12));
        late.Set(Key, new string('x', 50_000));

        late.CatchUp(full);
        full.CatchUp(late);

        Assert.That(new[] { late.Holds(Key), full.Holds(Key) }, Is.All.True);
        Assert.That(new[] { late.Copy.Log.Bytes, full.Copy.Log.Bytes }, Is.All.InRange(0.95 * Limit, Limit));
    }

    [Test]
    public void Old_entry_that_arrives_late_should_be_renewed_at_its_first_read()
    {
        (ManualInstance cutOff, ManualInstance full) = (new(1, _clock), new(2, _clock));
        cutOff.Set(Key, "ticket");
        full.Crawl(Limit * 3 / 4);
        full.CatchUp(cutOff);

        full.Read(Key);
        full.Crawl(Limit / 2);

        Assert.That(full.Holds(Key), Is.True);
    }

    [Test]
    public void Tag_should_be_neither_evicted_nor_renewed()
    {
        ManualInstance instance = new(1, _clock);
        instance.Set("__MSFT_HCT__tag", "invalid");
        instance.Set("app:__fc:t:tag", "invalid");

        instance.Crawl(2 * Limit);

        Assert.That(instance.Copy.Read("__MSFT_HCT__tag", instance.Now, out bool isRenewed), Is.Not.Null);
        Assert.That(isRenewed, Is.False);
        Assert.That(instance.Holds("app:__fc:t:tag"), Is.True);
    }

    /// <summary>Three instances take the requests in turn, and each miss writes its key.</summary>
    [TestCase(0.7)]
    [TestCase(1.0)]
    public void Hit_rate_should_be_near_that_of_an_exact_lru_cache(double exponent)
    {
        const int Fitting = 2000;
        const int Requests = 60_000;
        const int EntryBytes = 200 + (2 * 5) + 400;
        ManualInstance[] instances = [.. Enumerable.Range(1, 3).Select(i => new ManualInstance((ulong)i, _clock, Fitting * EntryBytes))];
        double sum = 0;
        double[] shares = [.. Enumerable.Range(1, 4 * Fitting).Select(rank => sum += Math.Pow(rank, -exponent))];
        Random random = new(1);
        List<int> recent = [];
        (int hits, int exactHits) = (0, 0);

        for (int request = 0; request < Requests; request++)
        {
            int rank = ~Array.BinarySearch(shares, random.NextDouble() * sum);
            exactHits += recent.Remove(rank) ? 1 : 0;
            recent.Insert(0, rank);
            recent.RemoveRange(Math.Min(Fitting, recent.Count), Math.Max(0, recent.Count - Fitting));

            _clock.Advance(TimeSpan.FromMilliseconds(1));
            ManualInstance instance = instances[request % instances.Length];
            long written = instance.Copy.Written;
            if (instance.Read($"{rank:D5}") is null)
            {
                instance.Set($"{rank:D5}", new string('x', 400));
            }
            else
            {
                hits++;
            }

            foreach (ManualInstance other in instances.Where(other => other != instance && instance.Copy.Written > written))
            {
                other.Pull(instance);
            }
        }

        long renewals = instances.Sum(static one => one.Copy.Written) - (Requests - hits);
        TestContext.Out.WriteLine($"{hits} hits, {exactHits} with exact LRU, {renewals} renewals in {Requests} requests");
        Assert.That(hits, Is.GreaterThanOrEqualTo(0.95 * exactHits));
        Assert.That(renewals, Is.LessThan(Requests - hits));
    }
}
