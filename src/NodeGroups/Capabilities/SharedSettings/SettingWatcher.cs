using System.Diagnostics.CodeAnalysis;
using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>Watches the shared settings and applies their changes through <see cref="SettingApplier"/>. It runs these
/// updates and the queries of tools one at a time. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle, and late queries use it.")]
internal sealed class SettingWatcher(SettingApplier applier, SharedSections sections) : ISettingValidator
{
    /// <summary>The most refusals that a summary names, so that it fits a reply.</summary>
    private const int RefusalLimit = 256;

    private readonly SemaphoreSlim _access = new(1);
    private bool _hasEnded;

    /// <summary>Applies changes until the watchers end. After that, nothing uses the application's services.</summary>
    public async Task FollowAsync(KeyWatcher[] watchers, LoopGuard loops, CancellationToken ended)
    {
        await Task.WhenAll(
            watchers.Select(watcher => loops.RunAsync("applying shared settings", () => FollowAsync(watcher), ended)))
            .ConfigureAwait(false);
        await _access.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        _hasEnded = true;
        _access.Release();
    }

    public SettingSummary Summarize() => new(
        [.. sections.Names],
        [
            .. applier.Outcome.Rejected.Take(RefusalLimit).Select(static one =>
                new RefusedSetting(one.Key.Key, one.Key.Entry.Time, SettingTruncation.Truncate(one.Value.Reason))),
        ]);

    public Task<SettingEffect> PreviewAsync(string key, byte[]? value, CancellationToken cancellationToken) =>
        CatchUpAsync(() => applier.Preview(key, value), cancellationToken);

    public Task<string?> ExplainAsync(string key, CancellationToken cancellationToken) =>
        CatchUpAsync(() => applier.Outcome.Explain(key, sections), cancellationToken);

    private async Task FollowAsync(KeyWatcher watcher)
    {
        while (applier.IsInterrupted
            || await watcher.NextAsync(CancellationToken.None).ConfigureAwait(false) is not null)
        {
            await CatchUpAsync(() => applier.Outcome, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Runs in the background, so that the caller can stop waiting for a listener that hangs.</summary>
    private Task<T> CatchUpAsync<T>(Func<T> read, CancellationToken cancellationToken) => Background.Run(async () =>
    {
        await _access.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_hasEnded)
            {
                throw new OperationCanceledException("The application is shutting down.");
            }

            applier.CatchUp();
            return read();
        }
        finally
        {
            _access.Release();
        }
    }).WaitAsync(cancellationToken);
}
