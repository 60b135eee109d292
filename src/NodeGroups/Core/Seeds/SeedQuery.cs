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

    /// <summary>The description of the last exception, and the limit for its repetitions.</summary>
    private (string Problem, RateLimitedLog Limit)? _lastFailure;

    /// <summary>The description of the exception that was logged as a warning; null once a call ends without an
    /// exception.</summary>
    private string? _loggedProblem;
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
            LogFailure(failure, problem!);
        }
        else if (problem is not null && problem != Problem)
        {
            NodeLog.NoSeedsFound(logger, Name, problem, exception: null);
        }

        if (failure is null)
        {
            _loggedProblem = null;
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
            // The timeout has caused a warning already.
            bool isFailure = _isCustom && !ExceptionKinds.IsCancellation(exception);
            if (isFailure && GetLimit(ExceptionText.Describe(exception)).TryAcquire())
            {
                NodeLog.SeedSourceFailedLate(logger, Name, exception);
            }
        }
    }

    /// <summary>Warns once while the source keeps throwing the same exception, and counts the repetitions.</summary>
    private void LogFailure(Exception exception, string problem)
    {
        RateLimitedLog limit = GetLimit(problem);
        if (problem == _loggedProblem)
        {
            limit.CountSuppressed();
        }
        else if (limit.TryAcquire())
        {
            NodeLog.NoSeedsFound(logger, Name, problem, exception);
            _loggedProblem = problem;
        }
    }

    /// <summary>Returns the log limit for an exception. A different exception than the last gets a new limit, so it is
    /// logged immediately.</summary>
    private RateLimitedLog GetLimit(string problem)
    {
        lock (_lock)
        {
            if (_lastFailure is not { } last || last.Problem != problem)
            {
                _lastFailure?.Limit.Flush();
                _lastFailure = (problem, new RateLimitedLog(time, LogSuppressed, limit: 1, s_repeatedLogInterval));
            }

            return _lastFailure.Value.Limit;
        }
    }

    private void LogSuppressed(long count) => NodeLog.RoutineNoticesLeftOut(logger, count, $"the seed source {Name}");
}
