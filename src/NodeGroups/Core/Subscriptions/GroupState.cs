using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Holds a group's latest view, the readers that watch the view, and the group's options, for code outside the
/// node's loop. Thread-safe.</summary>
internal sealed class GroupState(GroupName name, GroupOptions options)
{
    private readonly LoopLock _lock = new();
    private readonly List<ViewWatcher> _watchers = [];
    private GroupView _view = new(name, 0, []);
    private ReaderPressure? _pressure;
    private bool _ended;

    public GroupName Name { get; } = name;

    public GroupOptions Options { get; set; } = options;

    public GroupView View => Volatile.Read(ref _view);

    /// <summary>The running transfers of large payloads.</summary>
    public TransferTable Transfers { get; } = new();

    /// <summary>The running totals of the group; null until the machine knows it.</summary>
    public GroupCounters? Counters { get; set; }

    /// <summary>Gets or sets a library callback that the loop invokes with each view change and the members that have
    /// returned. It must not block.</summary>
    public Action<GroupViewChange, IReadOnlyList<Member>>? Changed { get; set; }

    /// <summary>Whether the machine knows the group.</summary>
    public bool IsKnown { get; private set; }

    /// <summary>Returns the monitor of this group's slow subscriptions.</summary>
    public ReaderPressure GetPressure(INodeLoop loop, GossipSettings settings, TimeProvider time)
    {
        using (_lock.EnterScope())
        {
            return _pressure ??= new ReaderPressure(this, loop, settings, time);
        }
    }

    /// <inheritdoc cref="ReaderPressure.Renew"/>
    public void RenewPressure() => _pressure?.Renew();

    /// <exception cref="UnknownGroupException">This node does not know the group now.</exception>
    public void ThrowIfUnknown()
    {
        if (!IsKnown)
        {
            throw new UnknownGroupException(Name);
        }
    }

    /// <summary>The addresses of a defined group; null for other groups.</summary>
    public List<NodeAddress>? Definition { get; set; }

    /// <summary>The number of handles of a joined group. The node leaves with the last one.</summary>
    public int JoinHandles { get; set; }

    public bool IsJoined => JoinHandles > 0;

    /// <summary>Whether the group is built in, or joined or defined here.</summary>
    public bool IsHeld => Name.IsReserved || IsJoined || Definition is not null;

    public void Publish(GroupView view, IReadOnlyList<Member> failed, bool known)
    {
        using (_lock.EnterScope())
        {
            IsKnown = known;
            if (view.Version <= _view.Version && view.Version != 0)
            {
                return;
            }

            Volatile.Write(ref _view, view);
            foreach (ViewWatcher watcher in _watchers)
            {
                watcher.Offer(view, failed);
            }
        }
    }

    public ViewWatcher Watch()
    {
        using (_lock.EnterScope())
        {
            ViewWatcher watcher = new(this, View);
            if (_ended)
            {
                watcher.End();
            }
            else
            {
                _watchers.Add(watcher);
            }

            return watcher;
        }
    }

    public void Unwatch(ViewWatcher watcher)
    {
        using (_lock.EnterScope())
        {
            _watchers.Remove(watcher);
        }
    }

    /// <summary>Ends all watchers, as the node has stopped.</summary>
    public void End()
    {
        using (_lock.EnterScope())
        {
            _ended = true;
            Transfers.End();
            foreach (ViewWatcher watcher in _watchers)
            {
                watcher.End();
            }

            _watchers.Clear();
        }
    }
}
