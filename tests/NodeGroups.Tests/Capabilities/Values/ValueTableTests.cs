using System.Text;
using NodeGroups.Protocol;
using NodeGroups.Values;

namespace NodeGroups.Tests.Values;

internal sealed class ValueTableTests
{
    private static readonly NodeId s_low = new(1, 1);
    private static readonly NodeId s_high = new(2, 1);

    [Test]
    public void Entries_should_be_ordered_by_stamp_then_writer_then_bytes()
    {
        ValueEntry[] ordered =
        [
            Entry("k", 1, "9", s_high),
            Entry("k", 2, null),
            Entry("k", 2, "1"),
            Entry("k", 2, "2"),
            new(new EntryKey("m", "k"), 2, s_low, "2"u8.ToArray(), """{"a":1}"""u8.ToArray()),
            Entry("k", 2, null, s_high),
        ];

        Assert.That(
            from i in Enumerable.Range(0, ordered.Length)
            from j in Enumerable.Range(0, ordered.Length)
            where ordered[i].Beats(ordered[j]) != i > j
            select (i, j),
            Is.Empty);
    }

    [Test]
    public void Tables_should_agree_in_whatever_order_they_merge()
    {
        DeterministicRandom random = new(1);
        ValueEntry[] entries =
        [
            .. Enumerable.Range(0, 2000).Select(i => Entry(
                $"k{random.NextInt32(100)}",
                1 + (ulong)random.NextInt32(5),
                i % 3 == 0 ? null : $"{random.NextInt32(3)}",
                i % 2 == 0 ? s_low : s_high)),
        ];
        ValueTable one = TableOf(entries);
        random.Shuffle(entries.AsSpan());

        ValueTable other = TableOf(entries);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(other.Count, Is.EqualTo(100));
            Assert.That(other.Sums.ToArray(), Is.EqualTo(one.Sums.ToArray()));
            Assert.That((other.ValueCount, other.ValueBytes), Is.EqualTo((one.ValueCount, one.ValueBytes)));
        }
    }

    /// <summary>Members of different versions compare these hashes.</summary>
    [Test]
    public void Hashes_should_never_change()
    {
        ValueEntry entry = Entry("ü-17", 0x01B8_0000_0000_0001, """{"max":100}""");

        Assert.That($"{entry.Key.Hash:x16} {entry.Hash:x16}", Is.EqualTo("126985abe010e3b6 c3eb03d644d7df65"));
    }

    [Test]
    public void Hash_should_cover_every_part_of_an_entry()
    {
        ValueEntry[] entries =
        [
            Entry("k", 1, "1"),
            Entry("j", 1, "1"),
            Entry("k", 2, "1"),
            Entry("k", 1, "2"),
            Entry("k", 1, ""),
            Entry("k", 1, null),
            Entry("k", 1, "1", s_high),
            new(new EntryKey("n", "k"), 1, s_low, "1"u8.ToArray()),
            new(new EntryKey("m", "k"), 1, s_low, "1"u8.ToArray(), """{"a":1}"""u8.ToArray()),
        ];

        Assert.That(entries.Select(static entry => entry.Hash), Is.Unique);
    }

    [Test]
    public void Table_should_keep_the_newest_marks_and_write_above_the_dropped_ones()
    {
        ValueTable table =
            TableOf(Enumerable.Range(1, ValueLimits.Tombstones + 2).Select(i => Entry($"k{i}", (ulong)i, null)));

        using (Assert.EnterMultipleScope())
        {
            Assert.That((table.Count, table.PrunedStamp), Is.EqualTo((ValueLimits.Tombstones, 2UL)));
            Assert.That(table.Find(new EntryKey("m", "k3")), Is.Not.Null);
            Assert.That(table.Merge(Entry("k1", 1, null)), Is.EqualTo(MergeResult.Outdated));
            Assert.That(table.NextStamp(new EntryKey("m", "k2"), DateTimeOffset.UnixEpoch), Is.EqualTo(3));
        }
    }

    [Test]
    public void Table_should_refuse_values_beyond_twice_the_limit_but_take_replacements_and_marks()
    {
        ValueTable table = TableOf(Enumerable.Range(0, 2 * ValueLimits.Values).Select(i => Entry($"k{i}", 1, "1")));

        MergeResult[] results =
        [
            table.Merge(Entry("new", 1, "1")),
            table.Merge(Entry("k0", 2, "22")),
            table.Merge(Entry("k1", 2, null)),
            table.Merge(Entry("new", 1, "1")),
        ];

        Assert.That(
            results, Is.EqualTo([MergeResult.Refused, MergeResult.Taken, MergeResult.Taken, MergeResult.Taken]));
    }

    [TestCase("m", "other", true, 901)]
    [TestCase("m", "other", false, 1)]
    [TestCase("m", "Shop:Limits:Max", false, 1)]
    [TestCase("configuration", "shop:limits:Max", false, 501)]
    [TestCase("configuration", "SHOP:LIMITS", false, 501)]
    [TestCase("configuration", "Shop", false, 501)]
    [TestCase("configuration", "Shop:LimitsOfUsers", false, 1)]
    public void Stamp_should_follow_other_keys_only_for_removals_and_overlapping_settings(
        string map, string key, bool isRemoval, int stamp)
    {
        ValueTable table = TableOf(
        [
            Entry("fast", 900, "1"),
            new(new EntryKey("configuration", "Shop:Limits"), 500, s_low, "{}"u8.ToArray()),
            new(new EntryKey("configuration", "Shop:UsedUp"), ulong.MaxValue, s_low, "1"u8.ToArray()),
        ]);

        Assert.That(table.NextStamp(new EntryKey(map, key), DateTimeOffset.UnixEpoch, isRemoval), Is.EqualTo(stamp));
    }

    [TestCase("""{"expires":5}""", true)]
    [TestCase("""{"stamp":"1"}""", false)]
    [TestCase("""{"a":1}{"b":2}""", false)]
    [TestCase("{\"a\":\n1}", false)]
    [TestCase("{}", false)]
    [TestCase("[1]", false)]
    public void Later_fields_should_be_accepted_only_if_a_line_of_a_file_can_hold_them(string fields, bool isValid) =>
        Assert.That(
            new ValueEntry(new EntryKey("m", "k"), 1, s_low, null, Encoding.UTF8.GetBytes(fields)).IsValid,
            Is.EqualTo(isValid));

    private static ValueEntry Entry(string key, ulong stamp, string? value, NodeId? writer = null) =>
        new(new EntryKey("m", key), stamp, writer ?? s_low, value is null ? null : Encoding.UTF8.GetBytes(value));

    private static ValueTable TableOf(IEnumerable<ValueEntry> entries)
    {
        ValueTable table = new();
        foreach (ValueEntry entry in entries)
        {
            table.Merge(entry);
        }

        return table;
    }
}
