using Microsoft.Extensions.Hosting;

namespace NodeGroups.Tests;

/// <summary>A cancellation during a start is a failure, unless a stop was requested.</summary>
internal sealed class CancelledStartTests
{
    [Test]
    public async Task Generic_host_should_fail_with_the_own_cancellation_of_its_transport()
    {
        using AwaitedLog log = new();
        using IHost host = LoneHost.Create(log, static services =>
            services.AddNodeGroups(static options => options.TransportFactory = new TimedOutFactory()));

        await Assert.ThatAsync(() => host.StartAsync(), Throws.InstanceOf<OperationCanceledException>());
    }

    [Test]
    public async Task Node_host_should_fail_with_the_own_cancellation_of_its_transport()
    {
        NodeHostOptions host = new() { Configure = static options => options.TransportFactory = new TimedOutFactory() };

        Assert.That(await RunAsync(host, CancellationToken.None), Is.EqualTo(NodeExitCode.Failure));
    }

    [Test]
    public async Task Node_host_should_fail_with_the_own_cancellation_of_its_start_action()
    {
        NodeHostOptions host = new() { OnStart = static (_, _) => throw new TaskCanceledException() };

        Assert.That(await RunAsync(host, CancellationToken.None), Is.EqualTo(NodeExitCode.StartActionFailed));
    }

    [Test]
    public async Task Node_host_should_stop_although_its_start_action_ignores_the_token()
    {
        using CancellationTokenSource stop = new();
        NodeHostOptions host = new()
        {
            OnStart = async (_, _) =>
            {
                await stop.CancelAsync();
                await new TaskCompletionSource().Task;
            },
        };

        Assert.That(await RunAsync(host, stop.Token), Is.EqualTo(NodeExitCode.Success));
    }

    private static async Task<int> RunAsync(NodeHostOptions host, CancellationToken stop)
    {
        host.Output = TextWriter.Null;
        host.Error = TextWriter.Null;
        Task<int> running = NodeHost.RunAsync([], host, stop);
        await running.OrTimeoutAsync();
        return await running;
    }

    private sealed class TimedOutFactory : ITransportFactory
    {
        public ValueTask<ITransport> OpenAsync(TransportContext context, CancellationToken cancellationToken) =>
            throw new TaskCanceledException();
    }
}
