using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class QueueMeterTests
{
    private const int Chunk = SendLane.LargestChunkBytes;

    private readonly FakeTimeProvider _clock = new();
    private readonly QueueMeter _meter;

    public QueueMeterTests() => _meter = new QueueMeter(limit: 9_000_000, _clock);

    [TestCase(500_000, 125_000, 2_000_000)]
    [TestCase(10_000_000, 2_500_000, 3_000_000)]
    [TestCase(10_000, Chunk, 4 * Chunk)]
    public void Limits_should_follow_the_rate_within_a_chunk_and_the_room(int rate, int shortBytes, int safeBytes)
    {
        Drain(rate, seconds: 20);

        Assert.That(_meter.Read(shortBytes).OfShort, Is.EqualTo(1).Within(0.1));
        Assert.That(_meter.Read(safeBytes).OfSafe, Is.EqualTo(1).Within(0.1));
    }

    [TestCase(10_000_000, 0.19, true, true)]
    [TestCase(10_000_000, 0.21, false, false)]
    [TestCase(500_000, 0.4, true, true)]
    [TestCase(500_000, 0.8, true, false)]
    [TestCase(500_000, 1.2, false, false)]
    [TestCase(10_000, 20, true, true)]
    public void Queue_should_count_until_it_stands_for_longer_than_its_link_explains(int rate, double seconds, bool counts, bool isSteady)
    {
        Drain(rate, seconds: 20);
        _meter.Read(Chunk);

        _clock.Advance(TimeSpan.FromSeconds(seconds));

        QueueFill fill = _meter.Read(Chunk);
        Assert.That((!fill.StandsStill, fill.IsSteady), Is.EqualTo((counts, isSteady)));
    }

    [Test]
    public void Idle_time_should_be_no_stall()
    {
        Drain(10_000_000, seconds: 1);

        _clock.Advance(TimeSpan.FromMinutes(1));

        Assert.That(_meter.Read(Chunk).IsSteady, Is.True);
    }

    private void Drain(int rate, double seconds)
    {
        for (double sent = 0; sent < rate * seconds; sent += Chunk)
        {
            _meter.Read(Chunk);
            _clock.Advance(TimeSpan.FromSeconds((double)Chunk / rate));
            _meter.OnLeft(Chunk);
        }
    }
}
