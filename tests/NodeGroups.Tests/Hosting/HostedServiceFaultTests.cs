using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Tests;

/// <summary>Services of <c>AddHostedServiceOnOne</c> that throw more than once.</summary>
internal sealed class HostedServiceFaultTests
{
    private const int WorkFailed = 1753;

    [Test]
    public async Task Exceptions_of_the_clean_up_should_not_replace_the_exception_of_the_work()
    {
        WaitingTimes time = new();
        using AwaitedLog log = new();
        using IHost host = LoneHost.Create(log, services => services
            .AddNodeGroups(options => options.TimeProvider = time)
            .AddHostedServiceOnOne<Broken>("job"));
        await host.StartAsync();

        await time.TakeOverKeysAsync();

        AggregateException? logged = (await log.FirstAsync(WorkFailed)).Exception as AggregateException;
        await host.StopAsync();
        Assert.That(
            logged?.Flatten().InnerExceptions.Select(static exception => exception.Message),
            Is.EquivalentTo(["started", "stopping", "stop", "dispose"]));
    }

    private sealed class Broken : IHostedLifecycleService, IAsyncDisposable
    {
        public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartedAsync(CancellationToken cancellationToken) => throw new IOException("started");

        public Task StoppingAsync(CancellationToken cancellationToken) => throw new IOException("stopping");

        public Task StopAsync(CancellationToken cancellationToken) => throw new IOException("stop");

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public ValueTask DisposeAsync() => ValueTask.FromException(new IOException("dispose"));
    }
}
