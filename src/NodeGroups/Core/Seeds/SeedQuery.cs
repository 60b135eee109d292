using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Queries one <see cref="ISeedSource"/> with a timeout, logs its failures, and keeps its last good
/// result.</summary>
internal sealed class SeedQuery(ISeedSource source, TimeProvider time, ILogger logger)
{
    /// <summary>The limit of concurrent calls. Calls can pile up if a source ignores its cancellation token.</summary>
    private const int RunningLimit = 4;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_repeatedLogInterval = TimeSpan.FromMinutes(10);

    /// <summary>Whether the source is the application's, so that its exceptions need their stack traces.</summary>
    private readonly bool _isCustom = source is not (SeedFile or SeedFolderEntry);
    private readonly Lock _lock = new();

    /// <summary>The last logged exception, and the limit for its repetitions.</summary>
    private (Failure Kind, RateLimitedLog Limit)? _lastFailure;
    private int _running;

    /// <summary>Gets the last valid, non-empty result.</summary>
    public IReadOnlyList<NodeAddress> Found { get; private set; } = [];

    /// <summary>Gets the result of the last call; null if it failed, or if no call has finished.</summary>
    public IReadOnlyList<NodeAddress>? Listed { get; private set; }

    /// <summary>Gets why the last call found no addresses; null if it found some.</summary>
    public string? Problem { get; private set; }

    private string Name =>
        source is SeedFolderEntry ? nameof(NodeOptions.SeedsFolder) : ExceptionText.NameOf(source.GetType());

    /// <summary>Queries the source once. Throws only if <paramref name="stopped"/> is cancelled.</summary>
    public async Task RunAsync(CancellationToken stopped)
    {
        using CancellationTokenSource timeout = new(s_timeout, time);
        string? problem = null;
        Exception? failure = null;
        IReadOnlyList<NodeAddress>? listed = null;
        try
        {
            IReadOnlyList<NodeAddress> found = await FindAsync(timeout, stopped).ConfigureAwait(false);
            if (found is null or { Count: 0 })
            {
                problem = "The source returned no addresses.";
                listed = [];
            }
            else if (found.All(NodeOptionsValidator.IsSeed))
            {
                Found = listed = [.. found];
            }
            else
            {
                problem = "The source returned an address without a host or port.";
            }
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested && !stopped.IsCancellationRequested)
        {
            problem = $"The source did not respond within {s_timeout.TotalSeconds} s.";
        }
        catch (Exception exception) when (!stopped.IsCancellationRequested)
        {
            problem = ExceptionText.Describe(exception);
            failure = exception;

            // A missing file is an empty result, like an unknown DNS name. It may not exist before the first startup.
            if (source is SeedFile && exception is FileNotFoundException)
            {
                listed = [];
            }
        }

        if (failure is not null && _isCustom)
        {
            LogFailure(failure, isLate: false);
        }
        else if (problem is not null && problem != Problem)
        {
            NodeLog.NoSeedsFound(logger, Name, problem, exception: null);
        }

        Problem = problem;
        Listed = listed;
    }

    /// <exception cref="OperationCanceledException">The source did not answer in time, or the node stopped.</exception>
    private async Task<IReadOnlyList<NodeAddress>> FindAsync(CancellationTokenSource timeout, CancellationToken stopped)
    {
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopped);
        CancellationToken token = either.Token;
        if (Interlocked.Increment(ref _running) > RunningLimit)
        {
            Interlocked.Decrement(ref _running);
            await timeout.CancelAsync().ConfigureAwait(false);
            throw new OperationCanceledException();
        }

        // Use another thread, because the source may block.
        Task<IReadOnlyList<NodeAddress>> answer = Background.Run(async () =>
        {
            try
            {
                return await source.FindAsync(token).ConfigureAwait(false);
            }
            finally
            {
                Interlocked.Decrement(ref _running);
            }
        });
        await ((Task)answer).WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (token.IsCancellationRequested && !answer.IsCompletedSuccessfully)
        {
            // A source may report the cancellation with any exception, which is no problem during a shutdown.
            if (!stopped.IsCancellationRequested)
            {
                _ = ObserveAbandonedAsync(answer);
            }

            throw new OperationCanceledException(token);
        }

        return await answer.ConfigureAwait(false);
    }

    private async Task ObserveAbandonedAsync(Task answer)
    {
        try
        {
            await answer.ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            if (_isCustom && !ExceptionKinds.IsCancellation(exception))
            {
                LogFailure(exception, isLate: true);
            }
        }
    }

    /// <summary>Logs a new kind of exception immediately, and its repetitions at a limited rate.</summary>
    private void LogFailure(Exception exception, bool isLate)
    {
        Failure kind = new(ExceptionText.Describe(exception), isLate);
        lock (_lock)
        {
            if (_lastFailure is not { } last || last.Kind != kind)
            {
                _lastFailure?.Limit.Flush();
                RateLimitedLog limit = new(time, count => LogSuppressed(kind, count), limit: 1, s_repeatedLogInterval);
                _lastFailure = (kind, limit);
            }

            if (!_lastFailure.Value.Limit.TryAcquire())
            {
                return;
            }

            if (isLate)
            {
                NodeLog.SeedSourceFailedLate(logger, Name, exception);
            }
            else
            {
                NodeLog.NoSeedsFound(logger, Name, kind.Problem, exception);
            }
        }
    }

    private void LogSuppressed(Failure kind, long count)
    {
        string subject = $"the seed source {Name}";
        if (kind.IsLate)
        {
            NodeLog.RoutineNoticesLeftOut(logger, count, subject);
        }
        else
        {
            NodeLog.NoticesLeftOut(logger, count, subject);
        }
    }

    /// <summary>A kind of exception of the source.</summary>
    /// <param name="Problem">The exception's type and message.</param>
    /// <param name="IsLate">Whether it followed the timeout. It then needs no warning, because the timeout has
    /// one.</param>
    private readonly record struct Failure(string Problem, bool IsLate);
}
