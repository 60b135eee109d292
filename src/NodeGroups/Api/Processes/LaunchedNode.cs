namespace NodeGroups;

/// <summary>The running program of a child node, which a launcher returns. Dispose this object to release the program's
/// streams.</summary>
public abstract class LaunchedNode : IAsyncDisposable
{
    /// <summary>How long to wait for a killed process to exit. A process that is blocked on a device may take longer,
    /// and its exit may never be reported.</summary>
    private static readonly TimeSpan s_killTimeout = TimeSpan.FromSeconds(5);

    private Task? _killed;

    /// <summary>Gets the stream to the child's standard input. When the stream is closed, the child leaves the cluster
    /// and exits.</summary>
    public abstract Stream Input { get; }

    /// <summary>Gets the stream of the child's standard output, which ends when the child exits.</summary>
    public abstract Stream Output { get; }

    /// <summary>Gets the stream of the child's standard error.</summary>
    /// <value>Null by default: there is none.</value>
    public virtual Stream? Error => null;

    /// <summary>Gets the child's process ID.</summary>
    /// <value>The ID of this process by default.</value>
    public virtual int ProcessId => Environment.ProcessId;

    /// <summary>Gets a task that completes with the exit code when the child has exited.</summary>
    public abstract Task<int> Exited { get; }

    /// <summary>Kills the child and everything it started. Does nothing if the child has exited. Must not
    /// throw.</summary>
    public abstract void Kill();

    /// <inheritdoc/>
    public abstract ValueTask DisposeAsync();

    /// <summary>Waits until the killed child has exited, but for a few seconds at most.</summary>
    internal Task WaitForKilledAsync() => _killed ??= WaitOnceAsync();

    private async Task WaitOnceAsync() => await ((Task)Exited).WaitAsync(s_killTimeout)
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
