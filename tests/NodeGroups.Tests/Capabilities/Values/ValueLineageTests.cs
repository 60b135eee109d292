using Microsoft.Extensions.Logging.Abstractions;
using NodeGroups.Storage;
using NodeGroups.Tests.Storage;
using NodeGroups.Values;
using static NodeGroups.Tests.Storage.StoreRig;

namespace NodeGroups.Tests.Values;

internal sealed class ValueLineageTests
{
    private static readonly ValueLineage s_first = ValueLineage.Empty.EnsureOpen(1);

    [Test]
    public void Entries_should_be_outdated_as_far_as_the_members_have_had_them()
    {
        StoredValues stored = new([Entry("a", 10), Entry("b", 20, value: null)], 20, 0, s_first.EndAt(20));
        ValueLineage other = ValueLineage.Empty.EnsureOpen(2);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(stored.FindOutdated(50, s_first), Is.EqualTo(50));
            Assert.That(stored.FindOutdated(20, s_first), Is.Zero, "It has the mark.");
            Assert.That(stored.FindOutdated(15, s_first), Is.EqualTo(15), "A later stamp hides no missed mark.");
            Assert.That(stored.FindOutdated(50, s_first.EndAt(10).Merge(other)), Is.EqualTo(10));
            Assert.That(stored.FindOutdated(50, other), Is.Zero);
            Assert.That(stored.FindOutdated(50, members: null), Is.EqualTo(50));
            Assert.That((stored with { Lineage = null }).FindOutdated(50, other), Is.EqualTo(50));
        }
    }

    [Test]
    public void Lineage_should_stay_small_and_cover_its_predecessor_over_many_restarts()
    {
        ValueLineage lineage = s_first;
        for (ulong era = 2; era < 40; era++)
        {
            ValueLineage stored = lineage.EndAt(era * 10);
            lineage = stored.EnsureOpen(era);
            Assert.That(lineage.FindCovered(stored), Is.EqualTo(ulong.MaxValue));
        }

        Assert.That(lineage.Words, Has.Length.EqualTo(2 * ValueLineage.EraLimit));
        Assert.That(lineage.FindCovered(s_first.EndAt(20)), Is.Zero);
    }

    [Test]
    public void Members_with_the_same_eras_should_agree_and_have_nothing_to_store()
    {
        ValueLineage other = ValueLineage.Empty.EnsureOpen(2);
        ValueLineage both = s_first.Merge(other);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(other.Merge(s_first).Hash, Is.EqualTo(both.Hash));
            Assert.That(ValueLineage.FromWords(both.Words).Hash, Is.EqualTo(both.Hash));
            Assert.That(both.Merge(other), Is.SameAs(both));
            Assert.That(both.EnsureOpen(3), Is.SameAs(both));
        }
    }

    [Test]
    public async Task Entries_that_are_not_outdated_should_survive_a_crash_while_the_others_are_discarded()
    {
        StoreRig rig = new(await CreateDiskAsync(Entry("old", 1), Entry("spared", 3)));
        await using (FolderStore store = await rig.OpenAsync())
        {
            store.Discard(GroupName.All, upTo: 2);
        }

        foreach (FaultyDisk disk in rig.Disk.Moments)
        {
            Assert.That(await new StoreRig(disk).ReadAsync(), Does.Contain("spared@3"));
        }

        Assert.That(await rig.ReadAsync(), Is.EqualTo("spared@3"));
    }

    [Test]
    public void Gossip_should_bring_no_value_whose_removal_may_be_forgotten()
    {
        ValueCopy copy =
            new(GroupName.All, store: null, new ValueDiagnostics(NullLogger.Instance, TimeProvider.System));
        copy.Merge([Entry("handed", 1)]);
        copy.MergeGossip([Entry("early", 2), Entry("new", 9)]);

        copy.AdmitStored(5, s_first);
        copy.RaisePrunedStamp(5);
        copy.MergeGossip([Entry("late", 3), Entry("handed", 4)]);

        Assert.That(copy.ReadMap("m").Select(static entry => entry.Stamp), Is.EqualTo((ulong[])[4, 9]));
    }
}
