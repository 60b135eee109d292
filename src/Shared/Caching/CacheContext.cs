using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;

namespace NodeGroups.Caching;

/// <summary>
/// Holds the node, clock and diagnostics for the code that sends and receives one HybridCache's or FusionCache's
/// invalidations, and restarts that code's loops after an exception.
/// </summary>
internal sealed class CacheContext
{
    private readonly LoopGuard _loops;
    private readonly long _created;

    public CacheContext(INode node, string name, TimeProvider? clock, ILoggerFactory? loggers, IMeterFactory? meters)
    {
        Node = node;
        Started = node.WhenStartedAsync();
        Clock = clock ?? TimeProvider.System;
        _created = Clock.GetTimestamp();
        CreatedAt = Now;
        Diagnostics = new LocalCacheDiagnostics(
            name, () => Started.IsCompletedSuccessfully ? node.Name : null, loggers, meters);
        _loops = new LoopGuard(Clock, Diagnostics.OnLoopFailed);
    }

    public INode Node { get; }

    /// <summary>Gets a task that completes when the node has started, and fails if it never will.</summary>
    public Task Started { get; }

    public TimeProvider Clock { get; }

    public LocalCacheDiagnostics Diagnostics { get; }

    /// <summary>Gets the current time in UTC ticks, as invalidations carry it.</summary>
    public long Now => Clock.GetUtcNow().UtcTicks;

    /// <summary>Gets when the cache was created, in UTC ticks.</summary>
    public long CreatedAt { get; }

    public TimeSpan Age => Clock.GetElapsedTime(_created);

    /// <summary>Gets a value indicating whether the node has stopped, or will never start.</summary>
    public bool HasEnded => Started.IsCompleted && (!Started.IsCompletedSuccessfully || Node.Stopped.IsCompleted);

    /// <summary>Runs a loop until it returns, its token is cancelled or the node has ended. The task never
    /// fails.</summary>
    /// <param name="what">Its work, for the log.</param>
    /// <param name="loop">The loop, which starts again after an exception.</param>
    /// <param name="recover">Runs before a restart, and compensates for invalidations that may have been lost.</param>
    /// <param name="stopping">Ends the loop.</param>
    public Task KeepRunningAsync(string what, Func<Task> loop, Action recover, CancellationToken stopping)
    {
        bool hasRun = false;
        return _loops.RunAsync(what, RunAsync, stopping);

        async Task RunAsync()
        {
            try
            {
                if (hasRun)
                {
                    recover();
                }

                hasRun = true;
                await loop().ConfigureAwait(false);
            }
            catch (Exception exception) when (exception is ObjectDisposedException || HasEnded)
            {
                // The node stops, or will never start.
            }
        }
    }

    /// <param name="services">The service provider.</param>
    /// <param name="name">The cache's name.</param>
    /// <param name="registrationCall">The call that has registered the cache, for the error.</param>
    /// <exception cref="InvalidOperationException">The service provider has no node.</exception>
    public static CacheContext Create(IServiceProvider services, string name, string registrationCall) => new(
        services.GetService<INode>() ?? throw new InvalidOperationException(
            $"{registrationCall} needs a node, but none is registered. Add the line "
            + "builder.Services.AddNodeGroups(builder.Configuration.GetSection(\"NodeGroups\"));"),
        name,
        services.GetService<TimeProvider>(),
        services.GetService<ILoggerFactory>(),
        services.GetService<IMeterFactory>());
}
