using Microsoft.Extensions.Time.Testing;

namespace NodeGroups.SignalR.Tests;

internal sealed class BacklogLimitTests
{
    [TestCase(16, 2, ExpectedResult = false)]
    [TestCase(16, 1, ExpectedResult = true)]
    [TestCase(48, 2, ExpectedResult = false)]
    [TestCase(49, 2, ExpectedResult = true)]
    public bool Client_should_be_too_far_behind_if_it_reads_slowly_or_has_more_than_a_burst(int backlogMiB, int readMiB)
    {
        FakeTimeProvider time = new();
        BacklogLimit limit = new(time);

        time.Advance(TimeSpan.FromSeconds(9));
        limit.OnWritten(readMiB << 20);
        time.Advance(TimeSpan.FromSeconds(9));

        return limit.IsExceeded(backlogMiB << 20, otherServers: 2);
    }

    [Test]
    public void Client_should_have_to_read_enough_in_each_period()
    {
        FakeTimeProvider time = new();
        BacklogLimit limit = new(time);
        limit.OnWritten(2 << 20);

        time.Advance(TimeSpan.FromSeconds(9));
        limit.OnWritten(1);
        time.Advance(TimeSpan.FromSeconds(1));

        Assert.That(limit.IsExceeded(16 << 20, otherServers: 2), Is.True);
    }

    [TestCase(48, ExpectedResult = false)]
    [TestCase(49, ExpectedResult = true)]
    public bool Backlog_should_get_at_most_a_quarter_of_the_heap(int backlogMiB) =>
        new BacklogLimit(new FakeTimeProvider(), heapBytes: 192 << 20).IsExceeded(backlogMiB << 20, otherServers: 20);
}
