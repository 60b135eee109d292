using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Runs the setup callback or the cleanup actions of a group's service once, with a timeout.
/// Thread-safe.</summary>
/// <remarks>Application code may block, hang, throw or change services itself. So it runs on its own thread until its
/// first await, outside the caller's execution context. After the timeout it is abandoned: its cancellation token is
/// cancelled, and the service's activation or removal continues without it.</remarks>
/// <param name="code">The setup callback or the cleanup actions.</param>
/// <param name="services">The services that wait for the code, the outermost first; see
/// <see cref="ServiceWaitGraph.NameOf"/>.</param>
/// <param name="callbackFailed">Receives the exceptions of callbacks that the code registered on its cancellation
/// token.</param>
internal sealed class ServiceCodeRunner(
    Func<CancellationToken, ValueTask> code, IReadOnlyList<string> services, Action<Exception> callbackFailed)
{
    private static readonly AsyncLocal<ServiceCodeRunner?> s_current = new();

    private readonly TaskCompletionSource<Exception?> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Exception?> _outcome =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private volatile bool _isAbandoned;
    private volatile bool _isAwaited = true;

    /// <summary>Gets the services that wait for the calling code.</summary>
    /// <value>Empty outside a service's code, and after a change has continued without it.</value>
    public static IReadOnlyList<string> Waiting =>
        s_current.Value is { _isAwaited: true } current ? current.Services : [];

    /// <summary>Gets a task that ends when the code does, even if it was abandoned.</summary>
    public Task Ended => _ended.Task;

    public bool IsAbandoned => _isAbandoned;

    /// <summary>Gets the callback for an exception that the code throws after it was abandoned or timed out.</summary>
    public Action<Exception>? FailedLate { get; init; }

    private IReadOnlyList<string> Services { get; } = services;

    /// <summary>Lets <see cref="RunAsync"/> return without the code. If it has not started, it never runs.</summary>
    public void Abandon()
    {
        _isAbandoned = true;
        _outcome.TrySetResult(new OperationCanceledException());
    }

    /// <summary>Runs the code, once. Never throws.</summary>
    /// <returns>What the code threw or why it was abandoned; null if it succeeded.</returns>
    public async Task<Exception?> RunAsync(TimeSpan timeout, TimeProvider time, Platform platform)
    {
        // Not disposed: callbacks may run long afterwards, and it holds no resources.
        CancellationTokenSource cancellation = new();

        // The timeout starts first, because the code may block at once.
        Task<Exception?> outcome = _outcome.Task.WaitAsync(timeout, time);
        Start(platform, cancellation.Token);
        Exception? failure;
        try
        {
            failure = await outcome.ConfigureAwait(false);
        }
        catch (TimeoutException exception)
        {
            failure = exception;
        }

        _isAwaited = false;
        if (!_ended.Task.IsCompleted)
        {
            _ = Background.CancelAsync(cancellation, callbackFailed);
        }

        _ = ReportLateFailureAsync(failure);
        return failure;
    }

    private async Task ReportLateFailureAsync(Exception? reported)
    {
        if (await _ended.Task.ConfigureAwait(false) is { } failure
            && failure != reported
            && !ExceptionKinds.IsCancellation(failure))
        {
            FailedLate?.Invoke(failure);
        }
    }

    private void Start(Platform platform, CancellationToken cancellationToken)
    {
        if (_isAbandoned)
        {
            _ended.SetResult(null);
            return;
        }

        try
        {
            platform.StartThread("NodeGroups service", () => _ = RunCodeAsync(cancellationToken));
        }
        catch (OutOfMemoryException exception)
        {
            // The system has no free thread.
            End(exception);
        }
    }

    private async Task RunCodeAsync(CancellationToken cancellationToken)
    {
        s_current.Value = this;
        Exception? failure = null;
        try
        {
            await code(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            failure = exception;
        }

        End(failure);
    }

    private void End(Exception? failure)
    {
        _ended.SetResult(failure);
        _outcome.TrySetResult(failure);
    }
}
