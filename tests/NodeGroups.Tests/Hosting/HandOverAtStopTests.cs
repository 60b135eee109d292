using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Tests;

/// <summary>Functions of <see cref="NodeStartExtensions.HandOverAtStop"/> that throw or hang.</summary>
internal sealed class HandOverAtStopTests
{
    private const int LoopFailed = 1062;

    [Test]
    public async Task Hand_over_that_throws_should_be_logged()
    {
        IOException failure = new();
        using AwaitedLog log = new();
        using IHost host = await StartAsync(log, (_, _) => throw failure);

        await host.StopAsync();

        Assert.That((await log.FirstAsync(LoopFailed)).Exception, Is.SameAs(failure));
    }

    [Test]
    public async Task Hand_over_that_ignores_its_token_should_not_hold_an_overdue_stop()
    {
        using AwaitedLog log = new();
        using IHost host = await StartAsync(log, static (_, _) => new TaskCompletionSource().Task);

        await host.StopAsync(LoneHost.Overdue);

        await host.GetNode().Stopped.OrTimeoutAsync();
    }

    private static async Task<IHost> StartAsync(AwaitedLog log, Func<INode?, CancellationToken, Task> handOver)
    {
        IHost host = LoneHost.Create(log, static _ => { });
        await host.StartAsync();
        host.Services.GetRequiredService<INode>().HandOverAtStop(handOver);
        return host;
    }
}
