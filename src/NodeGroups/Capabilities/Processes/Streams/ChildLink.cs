using System.Text;
using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;

namespace NodeGroups.Processes;

/// <summary>The parent's end of a child node's standard streams. It reads the child's messages and output, and stops
/// the child.</summary>
internal sealed class ChildLink : IChildLink
{
    /// <summary>How long to wait for the last output after the exit. Processes that the child started can hold the
    /// pipes open.</summary>
    private static readonly TimeSpan s_lastOutputLimit = TimeSpan.FromSeconds(2);

    private readonly LaunchedNode _launched;
    private readonly string _name;
    private readonly ILogger _logger;
    private readonly ChildLogReader _childLog;
    private readonly Lock _lock = new();
    private readonly OutputTail _tail = new();
    private readonly SemaphoreSlim _writing = new(1, 1);
    private readonly TaskCompletionSource<ChildMessage> _startupMessage =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly Task _pumps;
    private volatile bool _isHost;
    private volatile Task<NodeStopResult>? _stopping;
    private volatile bool _isKilled;

    public ChildLink(
        LaunchedNode launched,
        string name,
        Action<NodeOutputLine>? output,
        ILogger logger,
        LoopGuard loops,
        TimeProvider time)
    {
        _launched = launched;
        _name = name;
        _logger = logger;
        _childLog = new ChildLogReader(name, logger, time);
        Action<NodeOutputLine> receive = output ?? (line => Log(logger, line));
        OutputPump fromOutput = new(name, isError: false, _tail, receive, logger);
        OutputPump fromError = new(name, isError: true, _tail, receive, logger);
        _pumps = Background.Run(() => Task.WhenAll(
            fromOutput.RunAsync(launched.Output, Read, loops),
            launched.Error is { } stream ? fromError.RunAsync(stream, onMessage: null, loops) : Task.CompletedTask));
        Ended = WaitAsync();
    }

    public int ProcessId => _launched.ProcessId;

    /// <summary>Whether the child has sent a message, as only hosts do.</summary>
    public bool IsHost => _isHost;

    /// <summary>The first message after the greeting. It never completes if the child exits without one.</summary>
    public Task<ChildMessage> StartupMessage => _startupMessage.Task;

    /// <summary>The exit code, when the child has ended and its last output has been read.</summary>
    public Task<int> Ended { get; }

    public string[] RecentOutput => _tail.ToArray();

    /// <summary>The first exception of writing to the child; null if there was none.</summary>
    public Exception? InputFailure { get; private set; }

    public bool IsStopping => _stopping is not null || _isKilled;

    private bool HasEnded => Ended.IsCompleted;

    /// <summary>Writes a line to the child, unless it has stopped reading.</summary>
    public async Task SendAsync(byte[] line, CancellationToken cancellationToken)
    {
        await _writing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await _launched.Input.WriteAsync((byte[])[.. line, (byte)'\n'], cancellationToken).ConfigureAwait(false);
            await _launched.Input.FlushAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception)
            when (exception is IOException or ObjectDisposedException or InvalidOperationException)
        {
            // Usually the child exits, which is handled elsewhere. If it does not, its startup times out.
            InputFailure ??= exception;
        }
        finally
        {
            _writing.Release();
        }
    }

    public Task IntroduceAsync(CancellationToken cancellationToken) =>
        SendAsync(new ParentMessage { Introduced = true }, cancellationToken);

    public Task<NodeStopResult> StopAsync(TimeSpan grace)
    {
        lock (_lock)
        {
            return _stopping ??= Task.Run(() => StopOnceAsync(grace));
        }
    }

    public void Kill()
    {
        _isKilled |= !HasEnded;
        _launched.Kill();
    }

    public async ValueTask DisposeAsync()
    {
        Kill();
        await WaitForKilledAsync().ConfigureAwait(false);
        await _launched.DisposeAsync().ConfigureAwait(false);
    }

    private Task SendAsync(ParentMessage message, CancellationToken cancellationToken) =>
        SendAsync(ParentMessageFormat.Instance.Write(message), cancellationToken);

    private async Task<NodeStopResult> StopOnceAsync(TimeSpan grace)
    {
        LaunchedProcess? process = _launched as LaunchedProcess;
        bool hadEnded = HasEnded;
        if (!hadEnded)
        {
            process?.RecordDescendants();
            await EndAsync(grace).ConfigureAwait(false);
        }

        int exitCode = HasEnded ? await Ended.ConfigureAwait(false) : NodeExitCode.Killed;
        process?.KillDescendants();
        if (!hadEnded && _isKilled)
        {
            ProcessLog.StopForced(_logger, _name);
        }
        else if (!hadEnded)
        {
            ProcessLog.Stopped(_logger, _name, exitCode);
        }

        return new NodeStopResult(exitCode, _isKilled);
    }

    private async Task EndAsync(TimeSpan grace)
    {
        using CancellationTokenSource limit = new(grace);
        try
        {
            await SendAsync(new ParentMessage { Grace = grace }, limit.Token).ConfigureAwait(false);
            await Ended.WaitAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            Kill();
            await WaitForKilledAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Waits until the killed child has ended, for a limited time: the system may never report it.</summary>
    private async Task WaitForKilledAsync()
    {
        await _launched.WaitForKilledAsync().ConfigureAwait(false);
        if (_launched.Exited.IsCompleted)
        {
            await Ended.ConfigureAwait(false);
        }
    }

    private static void Log(ILogger logger, in NodeOutputLine line)
    {
        if (line.IsError)
        {
            ProcessLog.ErrorOutput(logger, line.Node, line.Text);
        }
        else
        {
            ProcessLog.Output(logger, line.Node, line.Text);
        }
    }

    private void Read(string line)
    {
        // A host sends no other lines. The startup waits for a valid message until it times out.
        if (line == ChildMessage.Greeting)
        {
            MarkAsHost();
        }
        else if (!_childLog.TryRead(line) && ChildMessageFormat.Instance.FromLine(line) is { } message)
        {
            MarkAsHost();
            _startupMessage.TrySetResult(message with { Cause = _childLog.TakeException() });
        }
    }

    private void MarkAsHost()
    {
        if (!_isHost)
        {
            _isHost = true;
            LaunchGuard.Release(ProcessId);
        }
    }

    private async Task<int> WaitAsync()
    {
        int exitCode = await _launched.Exited.ConfigureAwait(false);
        await Task.WhenAny(_pumps, Task.Delay(s_lastOutputLimit)).ConfigureAwait(false);
        return exitCode;
    }
}
