using Microsoft.Extensions.Time.Testing;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

internal sealed class RateLimitedLogTests
{
    [Test]
    public void Suppressed_lines_should_be_counted_by_the_next_line()
    {
        FakeTimeProvider time = new();
        List<long> told = [];
        RateLimitedLog log = new(time, told.Add);
        int written = Enumerable.Range(0, 25).Count(_ => log.TryAcquire());
        Assert.That(written, Is.EqualTo(10));
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(told, Is.Empty);
        Assert.That(log.TryAcquire(), Is.True);
        Assert.That(told, Is.EqualTo(new long[] { 15 }));
        time.Advance(TimeSpan.FromSeconds(5));
        Assert.That(told, Has.Count.EqualTo(1), "it is told once");
    }

    [Test]
    public void Suppressed_lines_should_be_counted_when_no_further_line_comes()
    {
        FakeTimeProvider time = new();
        List<long> told = [];
        RateLimitedLog log = new(time, told.Add);
        for (int i = 0; i < 25; i++)
        {
            log.TryAcquire();
        }

        time.Advance(TimeSpan.FromSeconds(2));
        Assert.That(told, Is.EqualTo(new long[] { 15 }));
        Assert.That(log.TryAcquire(), Is.True);
        Assert.That(told, Has.Count.EqualTo(1));
    }
    [Test]
    public void Lasting_trouble_should_be_logged_once_in_its_window_and_counted()
    {
        FakeTimeProvider time = new();
        List<long> told = [];
        RateLimitedLog log = new(time, told.Add, limit: 1, TimeSpan.FromMinutes(1));
        int written = 0;
        for (int i = 0; i < 1200; i++)
        {
            written += log.TryAcquire() ? 1 : 0;
            time.Advance(TimeSpan.FromMilliseconds(100));
        }

        Assert.That(written, Is.EqualTo(2), "in two minutes");
        Assert.That(told, Is.EqualTo(new long[] { 599 }));
        time.Advance(TimeSpan.FromMinutes(2));
        Assert.That(told, Is.EqualTo(new long[] { 599, 599 }));
    }
}
