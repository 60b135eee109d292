namespace NodeGroups.Caching.Tests;

/// <summary>A notice may remove from the second level only what a fill has written across the change.</summary>
internal sealed class RecentFillsTests
{
    [TestCase(5, ExpectedResult = false)]
    [TestCase(15, ExpectedResult = true)]
    [TestCase(25, ExpectedResult = false)]
    public bool Only_a_change_during_a_fill_should_overtake_it(long changed)
    {
        RecentFills fills = new();
        FillWrite write = new(factoryStarted: 10, "old"u8);
        fills.Add("tea", write);
        write.End(now: 20);

        return fills.TakeStale("tea", changed) == write;
    }

    [TestCase(1500, ExpectedResult = true)]
    [TestCase(2500, ExpectedResult = false)]
    public bool Fill_should_be_kept_for_a_limited_number_of_others(int others)
    {
        RecentFills fills = new();
        for (int i = 0; i <= others; i++)
        {
            fills.Add($"{i}", new FillWrite(factoryStarted: 10, "old"u8));
        }

        return fills.TakeStale("0", changed: 15) is not null;
    }

    [Test]
    public void Fill_should_tell_its_entry_from_another_of_the_same_length()
    {
        FillWrite write = new(factoryStarted: 10, "old"u8);

        Assert.That(write.HasWritten("old"u8), Is.True);
        Assert.That(write.HasWritten("new"u8), Is.False);
    }
}
