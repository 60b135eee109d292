using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Processes;

/// <summary>Tracks a node's child processes, starts them within the node's limits, and stops them at shutdown.
/// Thread-safe.</summary>
internal sealed class ChildTable(NodeContext node) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<NodeId, NodeProcess> _children = [];
    private readonly ProcessSettings _settings = node.Options.Processes;
    private readonly SemaphoreSlim _starts = new(node.Options.Processes.SpawnConcurrencyLimit);
    private readonly CancellationTokenSource _ending = new();
    private readonly List<Task> _spawning = [];
    private int _reserved;
    private int _lastNumber;

    public ILogger Logger { get; } = node.Options.LoggerFactory.CreateLogger(LogCategories.Processes);

    /// <summary>The running children, in the order of their names.</summary>
    public IReadOnlyList<NodeProcess> Children
    {
        get
        {
            lock (_lock)
            {
                return [.. _children.Values.OrderBy(child => child.Name, StringComparer.Ordinal)];
            }
        }
    }

    /// <summary>Whether there are children, running or starting.</summary>
    public bool HasAny
    {
        get
        {
            lock (_lock)
            {
                return _children.Count + _reserved > 0;
            }
        }
    }

    /// <summary>Finds the child of a member; by its address if a defined group does not know its id yet.</summary>
    public NodeProcess? Find(Member member)
    {
        lock (_lock)
        {
            return member.Id.IsNone
                ? _children.Values.FirstOrDefault(child => child.Address == member.Address)
                : _children.GetValueOrDefault(member.Id);
        }
    }

    /// <summary>Starts all children or none.</summary>
    public async Task<NodeProcess[]> SpawnAsync(
        IReadOnlyList<NodeProcessOptions> requested,
        IGroup? group,
        GroupStart? start,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(requested, "options");
        foreach (NodeProcessOptions one in requested)
        {
            ArgumentNullException.ThrowIfNull(one, "options");
            one.ThrowIfInvalid();
        }

        Task<NodeProcess[]> spawning;
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_ending.IsCancellationRequested, typeof(INode));
            int limit = _settings.ChildLimit;
            if (_children.Count + _reserved + requested.Count > limit)
            {
                throw new SpawnFailedException(
                    SpawnFailure.LimitReached,
                    $"The node already has {_children.Count + _reserved} running or starting children, so "
                    + $"{requested.Count} more would exceed its limit of {limit} "
                    + $"({nameof(ProcessSettings)}.{nameof(ProcessSettings.ChildLimit)}).");
            }

            _reserved += requested.Count;
            spawning = Task.Run(
                () => SpawnReservedAsync(requested, group, start, cancellationToken), CancellationToken.None);
            _spawning.Add(spawning);
        }

        try
        {
            return await spawning.ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
            {
                _spawning.Remove(spawning);
            }
        }
    }

    /// <summary>Cancels running starts and stops all children in parallel.</summary>
    /// <param name="graceLimit">The limit for each child; null for that of its options.</param>
    public async Task EndAsync(TimeSpan? graceLimit)
    {
        Task cancelled;
        Task[] spawning;
        NodeProcess[] children;
        lock (_lock)
        {
            // From now on, KeepOrKillAsync kills new children.
            cancelled = _ending.CancelAsync();
            spawning = [.. _spawning];
            children = [.. _children.Values];
        }

        Task stopped = Task.WhenAll(children.Select(child => child.EndAsync(graceLimit)));
        await cancelled.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(spawning).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await stopped.ConfigureAwait(false);
    }

    /// <summary>Kills all children.</summary>
    public void Abort()
    {
        Background.Cancel(_ending);
        foreach (NodeProcess child in Children)
        {
            child.Kill();
        }
    }

    public void Dispose()
    {
        _starts.Dispose();
        _ending.Dispose();
    }

    private async Task<NodeProcess[]> SpawnReservedAsync(
        IReadOnlyList<NodeProcessOptions> requested,
        IGroup? group,
        GroupStart? start,
        CancellationToken cancellationToken)
    {
        if (requested.Count == 0)
        {
            return [];
        }

        // Cancellation runs on another thread, because killing children takes a while.
        using CancellationTokenSource all = new();
        using CancellationTokenRegistration given = cancellationToken.UnsafeRegister(CancelElsewhere, all);
        using CancellationTokenRegistration ending = _ending.Token.UnsafeRegister(CancelElsewhere, all);
        Task<NodeProcess>[] spawns = [.. requested.Select(one => SpawnOneAsync(one, start, all))];
        try
        {
            NodeProcess[] children = await Task.WhenAll(spawns).ConfigureAwait(false);
            if (group is not null)
            {
                TimeSpan limit = requested.Count == 0 ? TimeSpan.Zero : requested.Max(one => one.StartTimeout);
                TimeSpan spent = children.Length == 1 ? children[0].StartDuration : TimeSpan.Zero;
                bool isDefined = start?.Members is not null;
                await GroupConfirmation.RunAsync(node, group, isDefined, children, limit - spent, all.Token)
                    .ConfigureAwait(false);
            }

            await Task.WhenAll(children.Select(child => child.Link.IntroduceAsync(all.Token))).ConfigureAwait(false);
            return children;
        }
        catch (Exception exception)
        {
            await Task.WhenAll(spawns.Select(EndSpawnedAsync)).ConfigureAwait(false);
            lock (_lock)
            {
                _reserved -= spawns.Count(spawn => !spawn.IsCompletedSuccessfully);
            }

            cancellationToken.ThrowIfCancellationRequested();
            ObjectDisposedException.ThrowIf(_ending.IsCancellationRequested, typeof(INode));

            // The first failure cancelled the others, so it names the cause.
            throw spawns.Select(spawn => spawn.Exception?.InnerException)
                .OfType<SpawnFailedException>().FirstOrDefault() ?? exception;
        }
    }

    private static void CancelElsewhere(object? source) => Background.Cancel((CancellationTokenSource)source!);

    /// <summary>Kills a child because another child of the same request failed. At shutdown, <see cref="EndAsync"/>
    /// stops it instead.</summary>
    private async Task EndSpawnedAsync(Task<NodeProcess> spawn)
    {
        await ((Task)spawn).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (spawn.IsCompletedSuccessfully && !_ending.IsCancellationRequested)
        {
            NodeProcess child = await spawn.ConfigureAwait(false);
            await child.Link.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task<NodeProcess> SpawnOneAsync(
        NodeProcessOptions requested, GroupStart? group, CancellationTokenSource all)
    {
        await _starts.WaitAsync(all.Token).ConfigureAwait(false);
        try
        {
            string name = requested.Name ?? $"{node.Name}-{Interlocked.Increment(ref _lastNumber)}";
            Spawn spawn = new(node, requested, name, group, Logger);
            NodeProcess child = await spawn.RunAsync(all.Token).ConfigureAwait(false);
            await KeepOrKillAsync(child).ConfigureAwait(false);

            // Logged only here, because a shutdown of this node kills a child that is not yet in the table.
            double milliseconds = Math.Round(child.StartDuration.TotalMilliseconds, 1);
            ProcessLog.Spawned(Logger, name, child.Id.ToShortString(), child.Address, child.ProcessId, milliseconds);
            node.Loops.StartOnce("removing a child", () => RemoveWhenEndedAsync(child));
            return child;
        }
        catch (SpawnFailedException)
        {
            await all.CancelAsync().ConfigureAwait(false);
            throw;
        }
        finally
        {
            _starts.Release();
        }
    }

    /// <exception cref="OperationCanceledException">The node stops, and the child was killed.</exception>
    private async Task KeepOrKillAsync(NodeProcess child)
    {
        bool isKept;
        lock (_lock)
        {
            isKept = !_ending.IsCancellationRequested;
            if (isKept)
            {
                _children[child.Id] = child;
                _reserved--;
            }
        }

        if (!isKept)
        {
            await child.Link.DisposeAsync().ConfigureAwait(false);
            throw new OperationCanceledException(_ending.Token);
        }
    }

    private async Task RemoveWhenEndedAsync(NodeProcess child)
    {
        int exitCode = await child.Exited.ConfigureAwait(false);
        if (exitCode != NodeExitCode.Success)
        {
            // A child that exits successfully has left the cluster itself.
            node.Runtime.Post(new ReportPeerSignal(child.Member.ToPeer(), PeerSignal.Ended));
        }

        lock (_lock)
        {
            _children.Remove(child.Id);
        }

        if (!child.Link.IsStopping)
        {
            ProcessLog.Ended(Logger, child.Name, exitCode, ExitReasonFinder.Choose(child.RecentOutput));
        }

        await child.DisposeAsync().ConfigureAwait(false);
    }
}
