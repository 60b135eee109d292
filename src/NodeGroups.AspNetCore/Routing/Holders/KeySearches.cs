namespace NodeGroups.Routing;

/// <summary>The open <see cref="KeySearch"/>es of this instance, and the members that can answer them.
/// Thread-safe.</summary>
/// <param name="self">This node.</param>
/// <param name="send">Queues a message for another instance, without calling back.</param>
internal sealed class KeySearches(NodeId self, Action<Member, HolderMessage> send)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<long, KeySearch> _open = [];
    private readonly HashSet<NodeId> _ignoringMembers = [];
    private HolderView _view = new([]);
    private long _lastNumber;

    public void OnView(HolderView view)
    {
        lock (_lock)
        {
            _view = view;
            _ignoringMembers.RemoveWhere(member => !view.Contains(member));
        }
    }

    /// <summary>Takes what a message says about searches, which may be nothing.</summary>
    public void Observe(NodeId sender, HolderMessage message)
    {
        lock (_lock)
        {
            if (message.Kind == HolderMessageKind.Found)
            {
                _open.GetValueOrDefault(message.Number)?.Found.TrySetResult(sender);
            }
            else if (message.Kind == HolderMessageKind.Report && message.Traits == ReporterTraits.None)
            {
                _ignoringMembers.Add(sender);
            }
        }
    }

    /// <summary>Returns whether a member has version 0.1.3024.</summary>
    public bool AreIgnoredBy(NodeId member)
    {
        lock (_lock)
        {
            return _ignoringMembers.Contains(member);
        }
    }

    public KeySearch Create(HolderMessageKind kind, KeyHash key)
    {
        lock (_lock)
        {
            HolderMessage request = new(kind, _view.Hash) { Key = key, Number = ++_lastNumber };
            return _open[request.Number] = new KeySearch(this, request);
        }
    }

    /// <param name="search">The search.</param>
    /// <param name="receiver">The instance to send it to; none for all others.</param>
    public void Send(KeySearch search, NodeId receiver)
    {
        lock (_lock)
        {
            foreach (Member member in _view.Members)
            {
                if (member.Id != self && (receiver.IsNone || member.Id == receiver))
                {
                    send(member, search.Request);
                }
            }
        }
    }

    public void End(KeySearch search)
    {
        lock (_lock)
        {
            _open.Remove(search.Request.Number);
        }
    }
}
