using NodeGroups.Caching;

namespace NodeGroups.AspNetCore.Tests;

internal sealed class SortedEntriesTests
{
    [Test]
    public void Entries_should_stay_sorted_while_they_come_and_go_in_any_order([Values] bool isByAge)
    {
        Random random = new(1);
        SortedEntries sorted = new(isByAge);
        List<CacheEntry> expected = [];
        for (int position = 1; position <= 6000; position++)
        {
            CacheEntry entry = Create(position, seconds: random.Next(2) == 0 ? position : random.Next(50));
            int place = isByAge ? expected.FindLastIndex(other => other.ChangedAt <= entry.ChangedAt) + 1 : expected.Count;
            Assert.That(sorted.Add(entry), Is.SameAs(expected.ElementAtOrDefault(place)));
            expected.Insert(place, entry);
            for (int removals = position / 1000 % 2 == 1 ? 2 : 0; removals > 0 && expected.Count > 1; removals--)
            {
                CacheEntry removed = expected[random.Next(expected.Count)];
                expected.Remove(removed);
                sorted.Remove(removed);
                sorted.Remove(removed);
            }

            if (position % 250 == 0)
            {
                CacheEntry middle = expected[expected.Count / 2];
                Assert.That(sorted.First, Is.SameAs(expected[0]));
                Assert.That(sorted.After(TimeSpan.MinValue, 0), Is.EqualTo(expected));
                Assert.That(sorted.After(middle.ChangedAt, middle.Position), Is.EqualTo(expected.Skip((expected.Count / 2) + 1)));
            }
        }
    }

    private static CacheEntry Create(long position, int seconds) => new()
    {
        Key = "key",
        Value = null,
        Version = default,
        Writer = default,
        Number = 0,
        ChangedAt = TimeSpan.FromSeconds(seconds),
        Position = position,
    };
}
