using System.Diagnostics.CodeAnalysis;
using NodeGroups.Processes;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Values;

namespace NodeGroups;

/// <summary>Joins, leaves, defines and deletes the groups of one node, and creates their handles. A lock serializes the
/// changes.</summary>
internal sealed class GroupRegistry(NodeContext context, LedgerKeeper ledgers, ValueKeeper values, ChildTable children)
    : IGroupRegistry
{
    private readonly GroupStates _groups = context.Groups;
    private readonly Lock _changes = new();

    public IReadOnlyList<GroupName> Names => _groups.Names();

    public NodeContext Context => context;

    public ChildTable Children => children;

    public ValueKeeper Values => values;

    public LedgerWriter Ledgers { get; } = new(context, ledgers);

    public RumorPublisher Publisher { get; } = new(context);

    /// <inheritdoc cref="INode.JoinAsync"/>
    public async ValueTask<IGroup> JoinAsync(
        GroupName group, GroupOptions? options, CancellationToken cancellationToken)
    {
        GroupArguments.ThrowIfNotDefinable(group);
        context.ThrowIfStopped();
        cancellationToken.ThrowIfCancellationRequested();
        Group joined = new(this, Join(group, options, out bool isFirst), leavesOnDispose: true);
        if (!joined.View.Contains(context.Id))
        {
            // The machine ignores a join after the departure, so the wait would never end.
            context.ThrowIfLeft();
        }

        try
        {
            await joined.WaitForViewAsync(view => view.Contains(context.Id), cancellationToken).ConfigureAwait(false);
            if (isFirst)
            {
                GroupLog.Joined(context.Logger, group);
                await ledgers.CatchUpAsync(group, takesOptions: options is null, cancellationToken)
                    .ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            await joined.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        return joined;
    }

    /// <summary>Joins a live group, or adds a handle if the node has joined it before.</summary>
    /// <exception cref="InvalidOperationException">The group is defined here, or the node holds too many
    /// groups.</exception>
    public GroupState Join(GroupName group, GroupOptions? options, out bool isFirst)
    {
        // Invalid options are refused before anything has changed.
        _ = options?.ToGossip();
        lock (_changes)
        {
            GroupState state = _groups.GetOrAdd(group);
            if (state.Definition is not null)
            {
                throw new InvalidOperationException(
                    $"The group '{group}' is a defined group on this node. Delete it before you join it as a live "
                    + "group.");
            }

            ThrowIfFull(state);
            isFirst = !state.IsJoined;
            if (isFirst)
            {
                ledgers.Expect(group);
            }

            GroupValues? opened = isFirst ? values.Open(state) : null;

            // Count the handle before others see this node in the group, because they may change the group's ledger at
            // once.
            state.JoinHandles++;
            if (isFirst || options is not null)
            {
                GroupOptions chosen = options ?? _groups.Defaults;
                context.Runtime.Execute(new JoinGroup(group, chosen.ToGossip()));
                state.Options = chosen;
            }

            opened?.Start();
            return state;
        }
    }

    /// <summary>Releases a handle to a joined group. With the last handle, the node leaves the group, after the members
    /// have received what it published.</summary>
    public async ValueTask LeaveAsync(GroupState state)
    {
        if (!context.IsStopping && state.JoinHandles == 1)
        {
            ShutdownBudget usual = new(grace: null, hasChildren: false, context.Options.TimeProvider);
            await GroupHandOver.WaitAsync(context, values, [state], usual).ConfigureAwait(false);
        }

        Leave(state);
    }

    public IGroup Put(GroupName group, IEnumerable<NodeAddress> members, GroupOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(members);
        GroupArguments.ThrowIfNotDefinable(group);
        List<NodeAddress> definition = [.. members.Distinct()];
        foreach (NodeAddress member in definition)
        {
            GroupArguments.ThrowIfNowhere(member, nameof(members));
        }

        // Invalid options are refused before anything has changed.
        _ = options?.ToGossip();
        context.ThrowIfLeft();
        lock (_changes)
        {
            GroupState state = _groups.GetOrAdd(group);
            if (state.IsJoined)
            {
                throw new InvalidOperationException(
                    $"This node has joined '{group}' as a live group. Leave the group before you define its members.");
            }

            ThrowIfFull(state);
            if (options is not null || state.Definition is null)
            {
                state.Options = options ?? _groups.Defaults;
            }

            Define(state, definition);
            return new Group(this, state, leavesOnDispose: false);
        }
    }

    public GroupView Get(GroupName group) =>
        TryGet(group, out GroupView? view) ? view : throw new UnknownGroupException(group);

    public bool TryGet(GroupName group, [NotNullWhen(true)] out GroupView? view)
    {
        GroupArguments.ThrowIfNone(group);
        view = _groups.Find(group)?.View;
        return view is not null;
    }

    public IGroup? Find(GroupName group)
    {
        GroupArguments.ThrowIfNone(group);
        return _groups.Find(group) is { } state ? new Group(this, state, leavesOnDispose: false) : null;
    }

    public bool Add(GroupName group, NodeAddress member)
    {
        GroupArguments.ThrowIfNowhere(member);
        return Redefine(group, definition => definition.Contains(member) ? null : [.. definition, member]);
    }

    public bool Remove(GroupName group, NodeAddress member) => Redefine(
        group, definition => definition.Contains(member) ? definition.FindAll(other => other != member) : null);

    public void Delete(GroupName group)
    {
        GroupArguments.ThrowIfNotDefinable(group);
        context.ThrowIfLeft();
        lock (_changes)
        {
            GroupState? state = _groups.Find(group);
            if (state is { IsJoined: true })
            {
                throw new InvalidOperationException(
                    $"Only a defined group can be deleted, but this node has joined '{group}' as a live group. Leave "
                    + "the group instead.");
            }

            if (state is not { Definition: not null })
            {
                throw new UnknownGroupException(group);
            }

            state.Definition = null;
            context.Runtime.Execute(new UndefineGroup(group));
            ledgers.Close(group);
        }
    }

    /// <summary>Returns the definition of a group; null for a group that is not defined here.</summary>
    public IReadOnlyList<NodeAddress>? DefinitionOf(GroupState state)
    {
        lock (_changes)
        {
            return state.Definition;
        }
    }

    private void Leave(GroupState state)
    {
        lock (_changes)
        {
            if (context.IsStopping || --state.JoinHandles > 0)
            {
                // The node may have joined again while it handed over.
                values.Find(state.Name)?.Server.OnLeaving(false);
                return;
            }

            context.Runtime.Execute(new LeaveGroup(state.Name));
            ledgers.Close(state.Name);
            values.Close(state.Name);
        }

        GroupLog.Left(context.Logger, state.Name);
    }

    private void ThrowIfFull(GroupState state)
    {
        if (!state.IsHeld && _groups.HeldCount >= ProtocolLimits.GroupsPerMember)
        {
            _groups.Forget(state);
            throw new InvalidOperationException(
                $"The node has reached the limit of {ProtocolLimits.GroupsPerMember} joined or defined groups. Leave "
                + "or delete a group first.");
        }
    }

    /// <summary>Changes the definition of a group.</summary>
    /// <param name="group">The group.</param>
    /// <param name="change">Returns the new definition, or null to keep the old one.</param>
    /// <returns>Whether the definition has changed.</returns>
    private bool Redefine(GroupName group, Func<List<NodeAddress>, List<NodeAddress>?> change)
    {
        GroupArguments.ThrowIfNotDefinable(group);
        context.ThrowIfLeft();
        lock (_changes)
        {
            if (_groups.Find(group) is not { Definition: { } old } state || change(old) is not { } definition)
            {
                return false;
            }

            Define(state, definition);
            return true;
        }
    }

    private void Define(GroupState state, List<NodeAddress> definition)
    {
        bool hasJoined = definition.Contains(context.Address) && state.Definition?.Contains(context.Address) != true;
        bool hasToCatchUp = hasJoined && definition.Count > 1;
        if (hasToCatchUp)
        {
            ledgers.Expect(state.Name);
        }

        state.Definition = definition;
        Peer[] peers = [.. definition.Select(address => new Peer(NodeId.None, address))];
        context.Runtime.Execute(new DefineGroup(state.Name, peers, state.Options.ToGossip()));
        if (hasToCatchUp)
        {
            ledgers.CatchUp(state.Name);
        }
    }
}
