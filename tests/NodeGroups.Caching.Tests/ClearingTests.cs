using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using NodeGroups.Testing;

namespace NodeGroups.Caching.Tests;

/// <summary>How often the events of an ordinary day clear a cache, in virtual time. Both packages share that code.
/// </summary>
internal sealed class ClearingTests
{
    [Test]
    [Sweep]
    public Task Cache_should_be_cleared_only_if_a_notice_can_be_lost([Range(1, 8)] int seed) =>
        TestCluster.RunAsync(seed, static cluster => new Day(cluster).RunAsync());

    private sealed class Day(TestCluster cluster)
    {
        private const int ClearedEvent = 1900;

        private readonly FakeLogCollector _log = new();

        public async Task RunAsync()
        {
            TestHost first = await StartAsync("first");
            TestHost second = await StartAsync("second");
            TestHost third = await StartAsync("third");
            TestHost worker = await cluster.StartAsync("worker");
            await first.Get<HybridCache>().RemoveAsync("tea");
            await ExpectAsync(0, "the start");

            TestHost[] surge = await Task.WhenAll(Enumerable.Range(1, 4).Select(i => StartAsync($"surge{i}")));
            await Task.WhenAll(surge.Select(static host => host.Get<HybridCache>().RemoveAsync("tea").AsTask()));
            await ExpectAsync(0, "four starts at once");
            await Task.WhenAll(surge.Select(host => cluster.StopAsync(host)));
            await ExpectAsync(0, "four stops at once");

            cluster.Pause(second, TimeSpan.FromSeconds(4));
            await ExpectAsync(0, "a suspicion");

            cluster.Pause(worker, TimeSpan.FromSeconds(15));
            await ExpectAsync(0, "a pause of the worker");
            await CutAsync([worker]);
            await ExpectAsync(0, "a cut around the worker");
            cluster.Crash(worker);
            await ExpectAsync(0, "a crash of the worker");
            await cluster.RestartAsync(worker);
            await ExpectAsync(0, "its restart");

            cluster.Pause(second, TimeSpan.FromSeconds(15));
            await ExpectAsync(3, "a pause, once on each of three instances");
            await cluster.StopAsync(third);
            await CutAsync([second]);
            await ExpectAsync(2, "a cut, once on each of two instances");

            await StartAsync("slow", TimeSpan.FromSeconds(70));
            await ExpectAsync(1, "a start that is longer than the retention");
        }

        private Task<TestHost> StartAsync(string name, TimeSpan delay = default) => cluster.StartAsync(name, host =>
        {
            host.Logging.AddProvider(new FakeLoggerProvider(_log));
            host.Services.AddCache(Framework.Hybrid);
            host.Services.Insert(0, ServiceDescriptor.Singleton<IHostedService>(services => new WarmUp(services, delay)));
        });

        private async Task CutAsync(TestHost[] side)
        {
            cluster.Cut(side, cluster.Hosts.Except(side));
            await cluster.DelayAsync(TimeSpan.FromSeconds(15));
            cluster.Heal();
        }

        private async Task ExpectAsync(int clearings, string cause)
        {
            await cluster.DelayAsync(TimeSpan.FromSeconds(90));
            Assert.That(
                _log.GetSnapshot(clear: true).Where(static line => line.Id == ClearedEvent),
                Has.Exactly(clearings).Items,
                $"After {cause}");
        }
    }

    /// <summary>Uses the cache some time before the node starts.</summary>
    private sealed class WarmUp(IServiceProvider services, TimeSpan delay) : IHostedLifecycleService
    {
        public async Task StartingAsync(CancellationToken cancellationToken)
        {
            await services.GetRequiredService<HybridCache>().ReadAsync("bread", "warm");
            await Task.Delay(delay, services.GetRequiredService<TimeProvider>(), cancellationToken);
        }

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
