using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Tests;

/// <summary>Functions of <see cref="NodeStartExtensions.HandOverAtStop"/> that throw or hang.</summary>
internal sealed class HandOverAtStopTests
{
    private const int LoopFailed = 1062;
    private const int NotHandedOver = 1063;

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

    [Test]
    public async Task Transport_that_throws_for_the_last_hand_over_should_be_logged()
    {
        IOException failure = new();
        using AwaitedLog log = new();
        using IHost host = LoneHost.Create(log, services => services.AddNodeGroups(options =>
        {
            options.Seeds.Add(NodeAddress.Loopback(7400));
            options.TransportFactory = new BrokenFactory(failure);
        }));
        host.Services.GetRequiredService<INode>().HandOverAtStop(static (_, _) => Task.CompletedTask);

        await host.Services.GetRequiredService<NodeStarter>().DisposeAsync();

        Assert.That((await log.FirstAsync(NotHandedOver)).Exception, Is.SameAs(failure));
    }

    private static async Task<IHost> StartAsync(AwaitedLog log, Func<INode?, CancellationToken, Task> handOver)
    {
        IHost host = LoneHost.Create(log, static _ => { });
        await host.StartAsync();
        host.Services.GetRequiredService<INode>().HandOverAtStop(handOver);
        return host;
    }

    private sealed class BrokenFactory(Exception failure) : ITransportFactory
    {
        public ValueTask<ITransport> OpenAsync(TransportContext context, CancellationToken cancellationToken) =>
            throw failure;
    }
}
