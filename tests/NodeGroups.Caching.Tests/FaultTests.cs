using Microsoft.Extensions.Caching.Hybrid;
using NodeGroups.Testing;

namespace NodeGroups.Caching.Tests;

/// <summary>The real caches under one fault after another, in virtual time.</summary>
internal sealed class FaultTests
{
    [Test]
    [Sweep]
    public Task No_entry_should_stay_stale_after_a_fault([Values] Framework framework) =>
        TestCluster.RunAsync(1, framework, static (cluster, kind) => new Story(cluster, kind).RunAsync());

    private sealed class Story(TestCluster cluster, Framework framework)
    {
        private static readonly TimeSpan s_beyondRetention = TimeSpan.FromMinutes(3);

        private TestHost _reader = null!;
        private TestHost _writer = null!;

        private HybridCache Cache => _reader.Get<HybridCache>();

        public async Task RunAsync()
        {
            cluster.AllowsRealTimers = true;
            (_reader, _writer) = (await StartAsync("reader"), await StartAsync("writer"));
            await ExpectAsync("joins and an orderly stop", isCleared: false, async () =>
            {
                await RemoveAsync(_writer);
                await cluster.StartAsync("without-cache");
                await cluster.StopAsync(await StartAsync("visitor"));
            });
            await ExpectAsync("one broken link", isCleared: false, async () =>
            {
                cluster.CutsEndConnections = true;
                cluster.Cut(_reader, _writer);
                await RemoveAsync(_writer);
                await cluster.DelayAsync(s_beyondRetention);
                cluster.CutsEndConnections = false;
            });
            await ExpectAsync("a short cut", isCleared: false, () => CutAsync(TimeSpan.FromMilliseconds(300)));
            await ExpectAsync("a long cut", isCleared: true, () => CutAsync(s_beyondRetention));
            await ExpectAsync("a pause", isCleared: true, async () =>
            {
                cluster.Pause(_reader, s_beyondRetention);
                await RemoveAsync(_writer);
                await cluster.DelayAsync(s_beyondRetention);
            });
            await ExpectAsync("a crash", isCleared: true, async () =>
            {
                Isolate(_writer);
                await RemoveAsync(_writer);
                cluster.Crash(_writer);
            });
            await cluster.RestartAsync(_writer);
            await ExpectAsync("a replacement during a cut", isCleared: true, async () =>
            {
                await CutAsync(s_beyondRetention);
                cluster.Crash(_writer);
                cluster.Heal();
                await cluster.RestartAsync(_writer);
            });
            await ExpectAsync("a merge of clusters that have never met", isCleared: true, async () =>
            {
                await cluster.StopAsync(_reader);
                Isolate(_reader);
                await cluster.RestartAsync(_reader);
                await CutAsync(s_beyondRetention);
            });
        }

        private Task<TestHost> StartAsync(string name) =>
            cluster.StartAsync(name, host => host.Services.AddCache(framework));

        private void Isolate(TestHost host) => cluster.Cut([host], cluster.Hosts.Except([host]));

        private async Task RemoveAsync(TestHost host)
        {
            await host.Get<HybridCache>().RemoveAsync("tea");
            await cluster.DelayAsync(TimeSpan.FromMilliseconds(100));
        }

        /// <summary>Fills the cache in the middle of a cut, so that a clearing at its start does not help.</summary>
        private async Task CutAsync(TimeSpan half)
        {
            Isolate(_reader);
            await cluster.DelayAsync(half);
            await FillAsync();
            await RemoveAsync(_writer);
            await cluster.DelayAsync(half);
        }

        private async Task FillAsync()
        {
            await Cache.SetAsync("tea", "old", new() { Expiration = TimeSpan.FromHours(1) });
            await Cache.SetAsync("bread", "old", new() { Expiration = TimeSpan.FromHours(1) });
        }

        private async Task ExpectAsync(string fault, bool isCleared, Func<Task> cause)
        {
            await cluster.DelayAsync(TimeSpan.FromSeconds(30));
            await FillAsync();
            await cause();
            cluster.Heal();
            await cluster.DelayAsync(TimeSpan.FromSeconds(60));
            string found = $"{await Cache.ReadAsync("tea", "new")} {await Cache.ReadAsync("bread", "new")}";
            Assert.That(found, Is.EqualTo(isCleared ? "new new" : "new old"), $"After {fault}");
        }
    }
}
