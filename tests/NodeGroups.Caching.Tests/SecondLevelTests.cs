using Microsoft.Extensions.Caching.Memory;

namespace NodeGroups.Caching.Tests;

/// <summary>Only the application's own calls change the second level, and what is there stays readable.</summary>
[TestFixture(Framework.Hybrid, false)]
[TestFixture(Framework.Hybrid, true)]
[TestFixture(Framework.Fusion, false)]
internal sealed class SecondLevelTests(Framework framework, bool usesBuffers)
{
    private SecondLevel _level;
    private Instances _instances;
    private Instance _one;
    private Instance _other;

    [SetUp]
    public async Task StartAsync()
    {
        _level = usesBuffers ? new BufferedSecondLevel(store: null) : new SecondLevel();
        _instances = new Instances(framework, _level);
        (_one, _other) = await _instances.StartTwoAsync();
    }

    [TearDown]
    public async Task StopAsync() => await _instances.DisposeAsync();

    [Test]
    public async Task Value_that_is_set_at_once_after_removals_should_reach_running_and_new_instances()
    {
        await _one.Cache.RemoveAsync("tea");
        await _one.Cache.RemoveByTagAsync(["*", "drinks"]);
        await _one.Cache.SetAsync("tea", "set", tags: ["drinks"]);
        Instance late = _instances.Create();
        await late.Cache.PeekAsync("warm-up");
        await late.Host.StartAsync();

        foreach (Instance reader in new[] { _other, late })
        {
            await reader.CatchUpWithAsync(_one);
            Assert.That(await reader.Cache.PeekAsync("tea"), Is.EqualTo("set"));
        }

        Assert.That(_level.Changes, Has.Count.EqualTo(4));
    }

    [Test]
    public async Task Set_should_stay_although_the_notice_of_an_earlier_removal_arrives_during_it()
    {
        Instance remover = _instances.Create();
        await remover.Cache.RemoveAsync("tea");
        Gate write = new();
        _level.BeforeWrite = _ => write.PassOnceAsync();

        Task setting = _other.Cache.SetAsync("tea", "set").AsTask();
        await remover.Host.StartAsync();
        await _other.CatchUpWithAsync(remover);
        write.Open();
        await setting;

        Assert.That(await _other.Cache.PeekAsync("tea"), Is.EqualTo("set"));
    }

    [Test]
    public async Task Set_should_stay_although_a_read_overlaps_it()
    {
        Gate answer = new();
        _level.AfterRead = _ => answer.PassOnceAsync();
        Task polling = _one.Cache.PeekAsync("tea");

        await _one.Cache.SetAsync("tea", "set");
        answer.Open();
        await polling;

        Assert.That(await _one.Cache.PeekAsync("tea"), Is.EqualTo("set"));
        Assert.That(_level.Changes, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Change_during_a_read_of_the_second_level_should_leave_no_old_value([Values] bool isSet)
    {
        await _one.Cache.ReadAsync("tea", "old");
        Gate answer = new();
        _level.AfterRead = _ => answer.PassOnceAsync();
        Task<string> reading = _other.Cache.ReadAsync("tea", "unused");

        await (isSet ? _one.Cache.SetAsync("tea", "new") : _one.Cache.RemoveAsync("tea"));
        await _other.CatchUpWithAsync(_one);
        answer.Open();

        Assert.That(await reading, Is.EqualTo("old"));
        Assert.That(await _other.Cache.ReadAsync("tea", "new"), Is.EqualTo("new"));
    }

    [TestCase("key", "set")]
    [TestCase("drinks", "set")]
    [TestCase("*", null)]
    public async Task Doubt_should_find_a_change_whose_notice_is_lost_and_spare_all_else(string removed, string? bread)
    {
        await _other.Cache.SetAsync("tea", "old", tags: ["drinks"]);
        await _other.Cache.SetAsync("bread", "set", tags: ["food"]);
        await _other.Cache.PeekAsync("tea");
        _other.Memory.Set("shop:own", "the application's");
        Instance silent = _instances.Create();
        await (removed == "key" ? silent.Cache.RemoveAsync("tea") : silent.Cache.RemoveByTagAsync(removed));
        Assert.That(await _other.Cache.PeekAsync("tea"), Is.EqualTo("old"));

        await _other.DoubtAsync(framework, _one);

        Assert.That(_level.Changes, Has.Count.EqualTo(3));
        Assert.That(await _other.Cache.PeekAsync("tea"), Is.Null);
        Assert.That(await _other.Cache.PeekAsync("bread"), Is.EqualTo(bread));
        Assert.That(_other.Memory.Get("shop:own"), Is.EqualTo("the application's"));
    }

    [Test]
    public async Task Notices_should_need_no_second_level()
    {
        await _other.Cache.SetAsync("bread", "set");
        await _other.Cache.PeekAsync("bread");
        Instance remover = _instances.Create();
        await remover.Cache.RemoveAsync("tea");
        await remover.Cache.RemoveByTagAsync("drinks");
        _level.BeforeRead = _level.BeforeWrite = _level.BeforeRemoval = static _ => throw new IOException("It is down.");

        await remover.Host.StartAsync();
        await _other.CatchUpWithAsync(remover);

        Assert.That(_other.Warnings, Is.Empty);
        Assert.That(await _other.Cache.PeekAsync("bread"), Is.EqualTo("set"));
    }
}
