using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>Owns a node's tags and its shared values, for the group <c>all</c> and each live group that it has joined.
/// Thread-safe.</summary>
internal sealed class ValueKeeper
{
    private readonly NodeContext _context;
    private readonly Lock _lock = new();
    private readonly SortedDictionary<string, GroupValues> _groups = new(StringComparer.Ordinal);
    private ulong _eras;
    private bool _isClosed;

    /// <param name="context">The node.</param>
    /// <param name="store">The node's store, which this disposes; null for none.</param>
    public ValueKeeper(NodeContext context, IValueStore? store)
    {
        _context = context;
        Store = store;
        Report = new ValueDiagnostics(
            context.Options.LoggerFactory.CreateLogger(LogCategories.Values), context.Options.TimeProvider);
        All = new GroupValues(context, context.Groups.GetOrAdd(GroupName.All), store, Report, NextEra());
        _groups.Add(GroupName.All.Value, All);

        // Any member can relay entries, so the application authorizes only callers that are not members.
        HandlerTable handlers = context.Dispatcher.Handlers;
        Permission members = context.MembersAndTools;
        LibraryHandlers.Add(
            handlers,
            ValueMethods.Merge,
            (request, call, _) => MergeAsync(request, call.IsGossip),
            members,
            isGossiped: true);
        LibraryHandlers.Add(
            handlers,
            ValueMethods.Compare,
            (request, call, _) => ValueTask.FromResult(Serve(request.Group).Server.Compare(request, call.Caller)),
            members);
        LibraryHandlers.Add(handlers, ValueMethods.Get, request => Serve(request.Group).Server.Get(request), members);
    }

    public IValueStore? Store { get; }

    public ValueDiagnostics Report { get; }

    public GroupValues All { get; }

    public NodeTags Tags =>
        LazyInitializer.EnsureInitialized(ref field, () => new NodeTags(_context, All, hasStore: Store is not null));

    /// <summary>Gets the groups, in the order of their names.</summary>
    public GroupValues[] Groups
    {
        get
        {
            lock (_lock)
            {
                return [.. _groups.Values];
            }
        }
    }

    private bool StartsWithTags => _context.Runtime.Machine.Settings.Tags is not null;

    /// <summary>Adds the node's tags to its views, once the node's loop has started.</summary>
    public void OnRunning()
    {
        if (StartsWithTags)
        {
            Tags.ApplyToViews();
            _context.Runtime.CatchUp();
        }
    }

    /// <summary>Announces the node's tags and fetches the values of <c>all</c>, once the node has joined the
    /// cluster.</summary>
    public void OnJoined()
    {
        if (StartsWithTags)
        {
            Tags.Announce();
        }

        All.Start();
    }

    /// <summary>Creates an empty copy for a group that the node is about to join. The caller must start it.</summary>
    public GroupValues Open(GroupState group)
    {
        GroupValues values = new(_context, group, Store, Report, NextEra());
        lock (_lock)
        {
            if (_isClosed)
            {
                values.Dispose();
            }
            else
            {
                _groups[group.Name.Value] = values;
            }
        }

        return values;
    }

    /// <summary>Returns the values of a group; null if the node has not joined it.</summary>
    public GroupValues? Find(GroupName group)
    {
        lock (_lock)
        {
            return _groups.GetValueOrDefault(group.Value);
        }
    }

    /// <inheritdoc cref="IGroup.GetValuesAsync"/>
    public async ValueTask<ISharedValues<T>> GetAsync<T>(
        GroupName group, ValueMap<T> map, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(map);
        _context.ThrowIfStopped();
        cancellationToken.ThrowIfCancellationRequested();
        GroupValues values = Find(group) ?? throw new InvalidOperationException(
            $"This node has no shared values for the group '{group}'. Values are available only in 'all' and in live "
            + "groups that the node has joined with JoinAsync.");
        await values.WaitForFirstCopyAsync(cancellationToken).ConfigureAwait(false);
        return new SharedValues<T>(values, map);
    }

    /// <summary>Drops the copy of a group that the node has left. A store keeps its entries.</summary>
    public void Close(GroupName group)
    {
        lock (_lock)
        {
            if (_groups.Remove(group.Value, out GroupValues? values))
            {
                values.Dispose();
                if (!_context.IsStopping && _context.Node.Local.View.Members is [{ IsStopping: false }])
                {
                    Store?.OnLeft(group);
                }
            }
        }
    }

    /// <summary>Closes all copies and the store at shutdown.</summary>
    public Task CloseAsync()
    {
        lock (_lock)
        {
            _isClosed = true;
            foreach (GroupValues values in _groups.Values)
            {
                values.Dispose();
            }
        }

        return Store?.DisposeAsync().AsTask() ?? Task.CompletedTask;
    }

    private async ValueTask<MergeReply> MergeAsync(MergeRequest request, bool isGossip)
    {
        MergeReply reply = await Serve(request.Group).Server.MergeAsync(request, isGossip).ConfigureAwait(false);
        if (!isGossip && reply.IsKept && request is { IsForAll: true, Entries: [{ Key.IsTags: true } tags] })
        {
            Tags.Forward(tags);
        }

        return reply;
    }

    /// <summary>Returns a new era ID for <see cref="ValueLineage"/>, derived from the node's random ID.</summary>
    private ulong NextEra() =>
        DeterministicRandom.Mix(_context.Id.High ^ _context.Id.Low) + Interlocked.Increment(ref _eras);

    private GroupValues Serve(GroupName group) => Find(group) ?? throw new CallRefusedException(
        CallResult.UnknownGroup, $"The called node has not joined a group named '{group}'.");
}
