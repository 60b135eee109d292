using Microsoft.Extensions.Time.Testing;
using NodeGroups.Caching;
using NodeGroups.Protocol;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.ManualInstance;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>What a new instance has after each page of its first copy.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class FirstCopyTests
{
    private const int Ample = 16 * Limit;

    private readonly FakeTimeProvider _clock = new();

    /// <summary>The log of a source that has copied itself is not in the order of age.</summary>
    [Test]
    public void Copy_should_lack_only_older_values_than_it_has_and_claim_nothing_until_it_is_complete([Values] bool hasSourceCopied)
    {
        (ManualInstance first, ManualInstance second, ManualInstance joining) = (new(1, _clock, Ample), new(2, _clock, Ample), new(3, _clock, Ample));
        first.Crawl(Limit);
        second.CatchUp(first);
        string[] keys = [.. first.Copy.Log.After(0).Select(static entry => entry.Key)];

        int pages = 0;
        for (; !joining.Pull(hasSourceCopied ? second : first).IsComplete; pages++)
        {
            Assert.That(keys.Select(joining.Holds), Is.Ordered);
            Assert.That((joining.Copy.Writers.KnownOf(first.Copy.Self), joining.Serves), Is.EqualTo((0L, false)));
        }

        Assert.That(pages, Is.GreaterThan(3));
        Assert.That(keys.Select(joining.Holds), Is.All.True);
    }

    [Test]
    public void Removals_and_records_should_come_before_all_values_and_new_changes_before_old_ones()
    {
        (ManualInstance source, ManualInstance joining) = (new(1, _clock, Ample), new(2, _clock, Ample));
        source.Set("__MSFT_HCT__tag", "removed");
        source.Remove("revoked");
        source.Crawl(2 * Limit);
        source.Set(Key, "ticket");

        Assert.That(joining.Pull(source).Parts.Take(3).Select(static part => part.Key), Is.EqualTo(["__MSFT_HCT__tag", "revoked", Key]));
        source.Remove(Key);

        Assert.That(joining.Pull(source).IsComplete, Is.False);
        Assert.That(joining.Read(Key), Is.Null);
    }

    [Test]
    public void Copy_should_end_equal_to_a_source_that_changes_meanwhile([Range(1, 8)] int seed)
    {
        Random random = new(seed);
        (ManualInstance source, ManualInstance joining) = (new(1, _clock, Ample), new(2, _clock, Ample));
        string[] keys = [.. Enumerable.Range(0, 60).Select(static i => $"{i}")];
        Array.ForEach(keys, key => Change(key, large: 600_000));

        for (int pages = 0; !joining.Pull(source).IsComplete; pages++)
        {
            Assert.That(pages, Is.LessThan(100));
            Change(keys[random.Next(keys.Length)], large: 20_000);
        }

        Assert.That(keys.Where(key => joining.Read(key) != source.Read(key)), Is.Empty);
        Assert.That(joining.Copy.Log.Bytes, Is.EqualTo(source.Copy.Log.Bytes));

        void Change(string key, int large)
        {
            _clock.Advance(TimeSpan.FromMilliseconds(random.Next(2)));
            int kind = random.Next(10);
            if (kind == 0)
            {
                source.Remove(key);
            }
            else
            {
                source.Set(key, string.Create(kind == 1 ? large : 1000, random, static (text, chance) => chance.GetItems("abc", text)));
            }
        }
    }

    [Test]
    public void Instance_should_know_that_its_copy_is_incomplete_unless_another_old_one_completes_it([Values] bool isOtherNew)
    {
        (ManualInstance source, ManualInstance joining) = (new(1, _clock), new(2, _clock));
        ManualInstance other = new(3, _clock) { IsStarting = isOtherNew };
        source.Crawl(Limit / 2);
        joining.Pull(source);
        joining.Pull(other);
        other.IsStarting = false;

        joining.Lose(source, CallResult.Stopping);
        joining.CatchUp(other);

        Assert.That(joining.Serves, Is.True);
        Assert.That(joining.Roster.IsCopyIncomplete(joining.Now), Is.EqualTo(isOtherNew));
    }

    [Test]
    public void Instance_should_know_that_its_copy_is_incomplete_if_its_source_ends_before_the_first_page([Values] bool hasCache)
    {
        (ManualInstance source, ManualInstance joining) = (new(1, _clock), new(2, _clock));

        joining.Lose(source, hasCache ? CallResult.Stopping : CallResult.UnknownMethod);
        _clock.Advance(CacheLimits.TickInterval);

        Assert.That(joining.Roster.TryEndRecovery(joining.Now), Is.True);
        Assert.That(joining.Roster.IsCopyIncomplete(joining.Now), Is.EqualTo(hasCache));
    }

    [Test]
    public void Cursor_of_a_copy_should_be_an_optional_last_field()
    {
        ValueFormat<Pull> format = PullMethod.For("default").RequestFormat;
        Pull released = new(0, 7, IsInStep: false, IsLeaving: false, []);
        CopyCursor place = new(9, 8, Seconds(-7), 6, 5);

        byte[] present = format.Write(released with { CopyCursor = place });

        Assert.That(present[..format.Write(released).Length], Is.EqualTo(format.Write(released)));
        Assert.That(format.TryRead(present, out Pull? pull) ? pull!.CopyCursor : null, Is.EqualTo(place));
        Assert.That(format.TryRead(format.Write(released), out pull) && pull!.CopyCursor is null, Is.True);
    }
}
