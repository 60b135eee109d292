using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Testing;
using ZiggyCreatures.Caching.Fusion;

namespace NodeGroups.Caching.Tests;

/// <summary>An outdated fill that stays in the second level, which only the log can show.</summary>
internal sealed class KeptFillTests
{
    private const int TakingBackFailed = 1906;

    [Test]
    public async Task Fill_that_cannot_be_taken_back_should_be_logged()
    {
        IOException failure = new("It is down.");
        SecondLevel level = new();
        TaskCompletionSource<Exception?> logged = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using Instances instances = new(services =>
        {
            services.AddCache(Framework.Hybrid);
            services.AddSingleton<IDistributedCache>(level);
            services.Configure<FakeLogCollectorOptions>(options =>
            {
                options.OutputFormatter = Observe;
                options.OutputSink = static _ => { };
            });
        });
        (Instance one, Instance other) = await instances.StartTwoAsync();
        Gate write = new();
        level.BeforeWrite = _ => write.PassOnceAsync();
        await other.Cache.ReadAsync("tea", "old");
        await write.Reached;
        await one.Cache.RemoveAsync("tea");
        await other.CatchUpWithAsync(one);
        level.BeforeRemoval = _ => throw failure;

        write.Open();

        Assert.That(await logged.Task.WaitAsync(TimeSpan.FromSeconds(30)), Is.SameAs(failure));

        string Observe(FakeLogRecord line)
        {
            if (line.Id.Id == TakingBackFailed)
            {
                logged.TrySetResult(line.Exception);
            }

            return line.Message;
        }
    }

    [Test]
    public async Task Fill_that_FusionCache_cannot_take_back_should_be_logged()
    {
        IOException failure = new("It is down.");
        SecondLevel level = new();
        await using Instances instances = new(Framework.Fusion, level);
        (Instance one, Instance other) = await instances.StartTwoAsync();
        Gate write = new();
        level.BeforeWrite = _ => write.PassOnceAsync();

        // Without this option, FusionCache logs the exception itself.
        Task reading = other.Get<IFusionCache>()
            .GetOrSetAsync("tea", "old", static options => options.ReThrowDistributedCacheExceptions = true).AsTask();
        await write.Reached;
        await one.Cache.RemoveAsync("tea");
        await other.CatchUpWithAsync(one);
        level.BeforeRemoval = _ => throw failure;

        write.Open();
        await reading;

        Assert.That(other.FindException(TakingBackFailed)?.GetBaseException(), Is.SameAs(failure));
    }
}
