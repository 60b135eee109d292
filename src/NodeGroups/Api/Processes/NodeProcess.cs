namespace NodeGroups;

/// <summary>A running child node. Dispose it to shut the child down. Thread-safe.</summary>
/// <remarks>When the parent node is disposed, its children shut down. When the parent's process dies, they leave the
/// cluster and exit.</remarks>
public sealed class NodeProcess : IAsyncDisposable
{
    private readonly TimeSpan _stopGrace;

    internal NodeProcess(Member member, IChildLink link, TimeSpan stopGrace, TimeSpan startDuration)
    {
        Member = member;
        Link = link;
        _stopGrace = stopGrace;
        StartDuration = startDuration;
    }

    /// <summary>Gets the child as a cluster member, which you can pass to <c>CallAsync</c>.</summary>
    public Member Member { get; }

    /// <summary>Gets the child's ID.</summary>
    public NodeId Id => Member.Id;

    /// <summary>Gets the child's name.</summary>
    public string Name => Member.Name;

    /// <summary>Gets the child's address.</summary>
    public NodeAddress Address => Member.Address;

    /// <summary>Gets the child's process ID. For an in-process child, this is the ID of the current process.</summary>
    public int ProcessId => Link.ProcessId;

    /// <summary>Gets how long the child took to start.</summary>
    public TimeSpan StartDuration { get; }

    /// <summary>Gets a task that completes with the exit code when the child has exited for any reason. It never
    /// fails.</summary>
    public Task<int> Exited => Link.Ended;

    /// <summary>Gets a value indicating whether the child has exited.</summary>
    public bool HasExited => Exited.IsCompleted;

    /// <summary>Gets the last lines that the child printed, at most 8 KiB.</summary>
    public IReadOnlyList<string> RecentOutput => Link.RecentOutput;

    internal IChildLink Link { get; }

    /// <summary>Shuts the child down gracefully: it finishes running handlers, leaves the cluster and exits. If the
    /// child does not exit in time, it is killed.</summary>
    /// <param name="grace">How long the child may take to shut down, at most one day. If null,
    /// <see cref="NodeProcessOptions.StopGrace"/> applies. Only the first call sets it.</param>
    /// <param name="cancellationToken">Cancels waiting. The child still shuts down.</param>
    /// <returns>The result, the same for every call.</returns>
    /// <remarks>Processes that the child started also end. On Windows, they end only if the child is killed.</remarks>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="grace"/> is negative or above a day.</exception>
    public async ValueTask<NodeStopResult> StopAsync(
        TimeSpan? grace = null, CancellationToken cancellationToken = default)
    {
        TimeSpan limit = grace ?? _stopGrace;
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, TimeSpan.Zero, nameof(grace));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, TimeSpan.FromDays(1), nameof(grace));
        return await Link.StopAsync(limit).WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Kills the child and everything it started. The parent informs the other members. Does nothing if the
    /// child has exited.</summary>
    public void Kill() => Link.Kill();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await StopAsync().ConfigureAwait(false);
        await Link.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Returns a string for display.</summary>
    /// <returns>The member and the process ID.</returns>
    public override string ToString() => $"{Member}, process {ProcessId}";

    /// <summary>Stops the child during its parent's shutdown, within the parent's time limit.</summary>
    internal async Task EndAsync(TimeSpan? graceLimit)
    {
        TimeSpan grace = graceLimit < _stopGrace ? graceLimit.Value : _stopGrace;
        await StopAsync(grace).ConfigureAwait(false);
        await Link.DisposeAsync().ConfigureAwait(false);
    }
}
