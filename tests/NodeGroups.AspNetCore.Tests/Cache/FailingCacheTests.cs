using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Caching;
using NodeGroups.Runtime;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The cache's loop and timer meet an exception, here from the application's logger.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class FailingCacheTests
{
    [Test]
    public Task Instance_should_pull_again_after_an_exception_and_not_serve_until_then() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost host = await StartWithFailingLoggerAsync(cluster);
            List<bool> wasServing = [];
            RpcMethod<Pull, Page> method = PullMethod.For("default");
            TestHost peer = await cluster.StartAsync("peer");
            NodeContext context = ((INodeInternals)peer.Node).Context;

            LibraryHandlers.Add(context.Dispatcher.Handlers, method, AnswerAsync, context.MembersAndTools);
            await cluster.UntilAsync(() => wasServing.Count >= 3, Seconds(2));

            Assert.That(wasServing[..3], Is.EqualTo([true, false, true]));
            Assert.That(cluster.Transcript, Has.One.Contains("fetching changes to the distributed cache"));

            async ValueTask<Page> AnswerAsync(Pull pull, CallContext call, CancellationToken cancellationToken)
            {
                await cluster.DelayAsync(Seconds(0.01));
                wasServing.Add(host.Get<CacheStarter>().Statistics.IsServing);

                // A cursor out of range makes the first page unreadable, which the cache logs.
                return new Page([], wasServing.Count == 1 ? long.MaxValue : 0, IsComplete: true);
            }
        });

    [Test]
    public Task Ticks_should_continue_after_an_exception() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost host = await StartWithFailingLoggerAsync(cluster);
        await Cache(host).SetAsync("first", new byte[600_000]);
        await Cache(host).SetAsync("second", new byte[600_000], new DistributedCacheEntryOptions().SetAbsoluteExpiration(Seconds(5)));

        await cluster.DelayAsync(Seconds(31));

        Assert.That(cluster.Transcript, Has.One.Contains("running a timer"));
        Assert.That(host.Get<CacheStarter>().Statistics.Entries, Is.Zero);
    });

    private static Task<TestHost> StartWithFailingLoggerAsync(TestCluster cluster) => cluster.StartAsync("web", static host => host.Services
        .AddNodeGroupsDistributedCache(static cache => cache.BytesLimit = 1 << 20)
        .AddSingleton<ILoggerProvider, FailingLogger>());

    /// <summary>Throws at each warning of the cache.</summary>
    private sealed class FailingLogger : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (eventId.Id is 1960 or 1963)
            {
                throw new InsufficientMemoryException();
            }
        }

        public void Dispose()
        {
        }
    }
}
