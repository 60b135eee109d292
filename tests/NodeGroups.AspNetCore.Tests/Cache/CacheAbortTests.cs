using Microsoft.Extensions.Caching.Distributed;
using NodeGroups.Runtime;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Callers of a cache whose node ends. No tick follows, so no time-out would end their wait.</summary>
internal sealed class CacheAbortTests
{
    private const string Stopped = "The distributed cache is unavailable, because its node has stopped.";

    [Test]
    public Task Abort_should_fail_a_write_that_waits_and_later_reads() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost writer = await StartAsync(cluster);
        TestHost frozen = await StartAsync(cluster);
        await cluster.DelayAsync(Seconds(1));
        cluster.Pause(frozen, Seconds(10));
        Task writing = Cache(writer).SetStringAsync(Key, "session");
        await cluster.DelayAsync(Seconds(0.1));
        Assert.That(writing.IsCompleted, Is.False);

        ((Node)((INodeInternals)writer.Node).Context.Node).Abort();
        Task reading = Cache(writer).GetStringAsync(Key);
        await cluster.DelayAsync(Seconds(1));

        Assert.That(writing.Exception?.InnerException?.Message, Is.EqualTo(Stopped));
        Assert.That(reading.Exception?.InnerException?.Message, Is.EqualTo(Stopped));
    });
}
