using Microsoft.Extensions.Time.Testing;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests.Runtime;

/// <summary>A node keeps flow control with a clock that runs by itself, and says so when it does not.</summary>
internal sealed class ApplicationClockTests
{
    private const int NoFlowControl = 1029;

    [Test]
    public async Task Clock_that_wraps_the_system_should_keep_flow_control() =>
        Assert.That(await StartAsync(new TomorrowClock()), Is.EqualTo((true, 0)));

    [Test]
    public async Task Clock_with_timestamps_of_its_own_should_be_warned_of() =>
        Assert.That(await StartAsync(new FakeTimeProvider()), Is.EqualTo((false, 1)));

    private static async Task<(bool AwaitsReceipts, int Warnings)> StartAsync(TimeProvider clock)
    {
        using FakeLoggers loggers = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync(
            "alpha", options => (options.TimeProvider, options.LoggerFactory) = (clock, loggers));
        await node.FlushLogAsync();
        return (
            node.Runtime.Machine.Settings.AwaitsReceipts,
            loggers.Lines.GetSnapshot().Count(static line => line.Id.Id == NoFlowControl));
    }

    private sealed class TomorrowClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(1);
    }
}
