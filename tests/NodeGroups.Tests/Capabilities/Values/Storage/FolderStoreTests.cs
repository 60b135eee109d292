using System.Text;
using NodeGroups.Storage;
using NodeGroups.Values;
using static NodeGroups.Tests.Storage.StoreRig;

namespace NodeGroups.Tests.Storage;

/// <summary>The switch between the files, with crashes and failing disks.</summary>
internal sealed class FolderStoreTests
{
    private static readonly StoreLimits s_small = new() { SwitchBytes = 0, Tombstones = 1 };
    private static readonly GroupName s_all = GroupName.All;

    [Test]
    public async Task Crash_at_any_moment_should_keep_what_was_confirmed_whichever_change_fails([Values] bool lasts)
    {
        for (int failing = 0, changes = 1; failing <= changes; failing++)
        {
            StoreRig rig = new() { Limits = s_small };
            rig.Disk.Fails = change => change == failing || (lasts && change > failing && change < failing + 4);
            List<(int Moment, ulong Stamp)> confirmed = [];
            await using (FolderStore store = await rig.OpenAsync())
            {
                for (ulong stamp = 1; stamp <= 6; stamp++)
                {
                    if (await store.AppendAsync(s_all, [Entry("a", stamp)], 0))
                    {
                        confirmed.Add((rig.Disk.Moments.Count, stamp));
                    }

                    rig.Time.Advance(TimeSpan.FromSeconds(10));
                }
            }

            changes = Math.Max(changes, rig.Disk.Changes);
            foreach ((int moment, FaultyDisk disk) in rig.Disk.Moments.Index())
            {
                StoreRig next = new(disk);
                await using FolderStore store = await next.OpenAsync();
                ulong least = confirmed.LastOrDefault(one => one.Moment <= moment + 1).Stamp;
                Assert.That(store.Read(s_all).Newest, Is.AtLeast(least), $"change {failing}, moment {moment}");
                Assert.That(next.Events, Has.None.EqualTo(1722), "A crash is no damage.");
            }
        }
    }

    [Test]
    public async Task Interrupted_switch_should_be_finished_whichever_change_fails()
    {
        FaultyDisk start = await CreateDiskAsync(Entry("a", 1), Entry("b", 3, value: null), Entry("c", 4, value: null));
        start.Files["values-b"] = (await CreateDiskAsync(Entry("b", 2), Entry("d", 5))).Files["values-a"];
        for (int failing = 0, changes = 1; failing <= changes; failing++)
        {
            StoreRig rig = new(start.Clone()) { Limits = s_small };
            rig.Disk.Fails = change => change == failing;
            await rig.ReadAsync();
            changes = Math.Max(changes, rig.Disk.Changes);
            Assert.That(rig.Disk.Values.Count(static one => one == '\n'), Is.AtMost(7), "Only one file has entries.");
            foreach (FaultyDisk disk in rig.Disk.Moments)
            {
                // The mark of b is one too many, but must never be lost before its value.
                Assert.That(await new StoreRig(disk) { Limits = s_small }.ReadAsync(), Is.EqualTo("a@1 c@4 d@5"));
            }
        }
    }

    [Test]
    public async Task Files_should_not_grow_with_removed_keys()
    {
        StoreRig rig = new() { Limits = s_small };
        await using (FolderStore store = await rig.OpenAsync())
        {
            for (ulong stamp = 1; stamp <= 50; stamp++)
            {
                await store.AppendAsync(s_all, [Entry($"{stamp}", stamp, value: null)], 0);
            }
        }

        Assert.That(rig.Disk.Values, Has.Length.LessThan(1000));
        await using FolderStore next = await rig.OpenAsync();
        Assert.That((next.Read(s_all).Newest, next.Read(s_all).PrunedStamp), Is.EqualTo((50, 49)));
    }

    [Test]
    public async Task Full_disk_should_confirm_nothing_and_catch_up_after_ten_seconds()
    {
        StoreRig rig = new(await CreateDiskAsync(Entry("a", 1)));
        await using FolderStore store = await rig.OpenAsync();
        byte[] before = rig.Disk.Values;
        int first = rig.Disk.Changes;
        rig.Disk.Fails = change => change == first;
        Assert.That(await store.AppendAsync(s_all, [Entry("b", 2)], 0), Is.False);
        Assert.That(await store.AppendAsync(s_all, [Entry("c", 3)], 0), Is.False);
        Assert.That((store.Problem, store.Unstored), Is.EqualTo(("No space left on device", 2)));
        Assert.That(store.Read(s_all).Entries, Has.Count.EqualTo(3));
        Assert.That(rig.Disk.Values, Is.EqualTo(before));

        rig.Time.Advance(TimeSpan.FromSeconds(10));
        await rig.Recovered;
        Assert.That(await store.AppendAsync(s_all, [], 0));
        Assert.That(rig.Events, Is.EqualTo((int[])[1723, 1724]));
        await store.DisposeAsync();
        Assert.That(await rig.ReadAsync(), Is.EqualTo("a@1 b@2 c@3"));
    }

    [Test]
    public async Task State_above_its_limit_should_not_be_written()
    {
        StoreRig rig = new() { Limits = new StoreLimits { StateBytes = 200 } };
        await using (FolderStore store = await rig.OpenAsync())
        {
            Assert.That(await store.AppendAsync(s_all, [Entry("a", 1)], 0));
            Assert.That(await store.AppendAsync(s_all, [Entry("b", 2)], 0), Is.False);
        }

        Assert.That(rig.Events, Is.EqualTo((int[])[1723, 1727]));
        Assert.That(await rig.ReadAsync(), Is.EqualTo("a@1"));
    }

    [Test]
    public async Task Discarded_entries_should_never_stand_beside_new_ones()
    {
        StoreRig rig = new(await CreateDiskAsync(Entry("old", 1)));
        await using (FolderStore store = await rig.OpenAsync())
        {
            await store.AppendAsync("kept", [Entry("k", 2)], 0);
            await store.AppendAsync("outdated", [Entry("o", 3)], 0);
            store.Discard(s_all);
            Assert.That(store.Read(s_all).Entries, Is.Empty);
            Assert.That(await store.AppendAsync(s_all, [Entry("new", 9)], 5));
            store.Discard("outdated");
        }

        Assert.That(rig.Disk.Files.Keys.Count(static name => name.StartsWith("aside", StringComparison.Ordinal)),
            Is.EqualTo(2), "One copy has both groups.");
        Assert.That(Encoding.UTF8.GetString(rig.Disk.Files["aside/1-values-a"]), Does.Contain("\"old\""));
        Assert.That(Encoding.UTF8.GetString(rig.Disk.Values), Does.Contain("\"kept\"").And.Not.Contain("outdated"));
        foreach (FaultyDisk disk in rig.Disk.Moments)
        {
            Assert.That(await new StoreRig(disk).ReadAsync(), Is.AnyOf("old@1", string.Empty, "new@9"));
        }

        Assert.That(await rig.ReadAsync(), Is.EqualTo("new@9"));
    }

    [Test]
    public async Task Lock_that_does_not_hold_should_be_reported()
    {
        StoreRig rig = new(new FaultyDisk { IgnoresLocks = true });
        await rig.ReadAsync();
        Assert.That(rig.Events, Is.EqualTo((int[])[1725]));
    }

    [TestCase("""{"format":"nodegroups-values","version":1,"cluster":"shop"}""", "cluster 'shop'")]
    [TestCase("""{"format":"nodegroups-values","version":2,"cluster":"default"}""", "newer format")]
    [TestCase("""{"format":"nodegroups-values","version":"1.1"}""", "newer format")]
    public void Foreign_folder_should_be_refused_unchanged_and_released(string header, string problem)
    {
        StoreRig rig = new();
        byte[] file = [.. Line(header), .. "damage\n0123"u8];
        rig.Disk.Files["values-b"] = file;
        Assert.That(
            Assert.ThrowsAsync<DataFolderException>(() => rig.OpenAsync()),
            Has.Message.Contains(problem).And.Message.Contains(FaultyDisk.Folder));
        Assert.That((rig.Disk.Changes, rig.Disk.Files.Count, rig.Events.Length), Is.EqualTo((0, 1, 0)));
        Assert.That(rig.Disk.TryLock("lock"), Is.Not.Null);
    }
}
