namespace NodeGroups.Routing;

/// <summary>Decides which keys this instance holds, and answers for the keys that it owns. It never waits.
/// Thread-safe.</summary>
/// <remarks>All messages to one instance keep their order, so a release cannot overtake a query, and a report replaces
/// exactly what was granted before it. docs/internals/routing.md has the rules and their reasons.</remarks>
/// <param name="self">This node.</param>
/// <param name="send">Queues a message for another instance, without calling back.</param>
/// <param name="limits">The limits.</param>
/// <param name="time">The clock.</param>
/// <param name="diagnostics">Records the keys that are lost or evicted.</param>
internal sealed partial class HolderProtocol(
    NodeId self, Action<Member, HolderMessage> send, RoutingLimits limits, TimeProvider time,
    RoutingDiagnostics diagnostics)
{
    /// <summary>After a pause of this length, other instances may have declared this one dead.</summary>
    private static readonly TimeSpan s_stallDuration = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly long _origin = time.GetTimestamp();
    private readonly KeyDirectory _directory = new(self);
    private readonly Dictionary<KeyHash, HeldKey> _held = [];
    private readonly KeptKeys _kept = new();
    private readonly Dictionary<KeyHash, KeyQuery> _queries = [];

    /// <summary>Null before <see cref="Start"/>, and after <see cref="Close"/>.</summary>
    private HolderView? _view;

    private TimeSpan _now;
    private long _lastQuery;
    private bool _isInDoubt;
    private bool _isStopping;
    private bool _isClosed;

    public KeySearches Searches { get; } = new(self, send);

    public int HeldCount => _held.Count;

    /// <summary>Gets whether all members have reported their keys to this instance.</summary>
    public bool IsAgreed => _directory.IsAgreed;

    /// <summary>Gets the number of keys whose holders this instance knows as their owner.</summary>
    public int OwnedCount => _directory.Count;

    /// <param name="view">The first view.</param>
    /// <param name="isViewComplete">Keeps two instances that start together from each agreeing with itself.</param>
    public void Start(HolderView view, Func<HolderView, bool> isViewComplete)
    {
        lock (_lock)
        {
            Enter();
            _isViewComplete = isViewComplete;
            StartEpoch(view, trustsPast: false);
        }
    }

    /// <summary>Releases the kept keys that have no pin, and keeps no further ones.</summary>
    public void StopKeeping()
    {
        lock (_lock)
        {
            _isStopping = true;
            if (Enter())
            {
                // An epoch's reports replace all keys of this instance with a few messages, and reveal a slow member.
                Array.ForEach(_kept.TakeAll(), key => _held.Remove(key.Hash));
                StartEpoch(_view!, trustsPast: true);
            }
        }
    }

    /// <summary>Gives up all keys.</summary>
    /// <returns>The number of keys that were still held.</returns>
    public int Close()
    {
        lock (_lock)
        {
            if (Enter())
            {
                Proxies.Send(isLast: true);
            }

            (_view, _isClosed) = (null, true);
            int count = _held.Count;
            foreach (HeldKey key in _held.Values)
            {
                key.OnLost();
            }

            _held.Clear();
            _kept.TakeAll();
            WithdrawQueries(owner: null);
            return count;
        }
    }

    /// <param name="view">The new view.</param>
    /// <param name="left">The members that have left it gracefully.</param>
    public void OnView(HolderView view, IReadOnlyList<Member> left)
    {
        lock (_lock)
        {
            _recentlyLeft = [.. _recentlyLeft.Concat(left.Select(static member => member.Id)).TakeLast(RememberedLeft)];
            if (Enter() && (view.Hash != _view!.Hash || !_view.Sponsor.IsNone) && view.Contains(self))
            {
                StartEpoch(view, trustsPast: true);
            }
        }
    }

    /// <summary>Records that messages from or to a member were lost. That member may have continued without this
    /// instance, so it counts as new.</summary>
    public void OnGap(NodeId member)
    {
        lock (_lock)
        {
            if (Enter())
            {
                _directory.Remember(new HolderView([.. _view!.Members.Where(other => other.Id != member)]));
                StartEpoch(_view, trustsPast: true);
            }
        }
    }

    /// <summary>Shows that the process is running, and repeats the requests that a channel has dropped because their
    /// receiver had not opened it yet.</summary>
    public void Tick()
    {
        lock (_lock)
        {
            if (Enter())
            {
                RequestReports(isRepeated: true);
                CheckAgreement();
                Proxies.Send(isLast: false);
            }
        }
    }

    public void Receive(Member sender, HolderMessage message)
    {
        lock (_lock)
        {
            if (Enter())
            {
                Handle(sender, message);
            }
        }
    }

    /// <summary>Pins a key if it is here, and otherwise queries its owner.</summary>
    /// <param name="key">The key.</param>
    /// <param name="mustBeInUse">Whether to leave a key alone that only brief pins keep here. During a shutdown,
    /// overlapping requests could otherwise keep it for ever.</param>
    /// <param name="kind">The kind of pin.</param>
    /// <param name="query">The query, which the caller must pass to <see cref="EndQuery"/>; null if there is a pin, or
    /// if the caller has to try again later.</param>
    /// <exception cref="ObjectDisposedException">This instance has stopped.</exception>
    /// <exception cref="InvalidOperationException">This instance has as many keys in use as it may.</exception>
    public KeyPin? TryPinOrQuery(KeyHash key, PinKind kind, bool mustBeInUse, out KeyQuery? query)
    {
        query = null;
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isClosed, typeof(IHolders));
            if (TryPin(key, kind, mustBeInUse) is { } pin)
            {
                return pin;
            }

            if (_view is not null && !_isInDoubt && !_held.ContainsKey(key))
            {
                query = JoinQuery(key);
            }

            return null;
        }
    }

    /// <inheritdoc cref="TryPinOrQuery"/>
    public KeyPin? TryPin(KeyHash key, PinKind kind, bool mustBeInUse)
    {
        lock (_lock)
        {
            bool isUsable = Enter() && !_isInDoubt;
            return isUsable && _held.TryGetValue(key, out HeldKey? held) && (held.IsInLastingUse || !mustBeInUse)
                ? Pin(held, kind)
                : null;
        }
    }

    /// <summary>Returns whether this instance has a key that it may not serve yet, because it has stalled.</summary>
    public bool IsInDoubt(KeyHash key)
    {
        lock (_lock)
        {
            return _isInDoubt && _held.ContainsKey(key);
        }
    }

    /// <summary>Keeps a pinned key here after its last pin, until the shutdown or the limit of keys.</summary>
    /// <param name="key">The key.</param>
    /// <param name="inUseFor">How long the key does not count as idle.</param>
    public void Keep(HeldKey key, TimeSpan inUseFor)
    {
        lock (_lock)
        {
            Enter();
            key.IsKept = true;
            key.IdleFrom = key.IdleFrom > _now + inUseFor ? key.IdleFrom : _now + inUseFor;
        }
    }

    /// <summary>Adds the exclusive hold to a key that a pin keeps here.</summary>
    /// <returns>Null if the key has a hold, or was lost.</returns>
    public KeyPin? TryHold(HeldKey key)
    {
        lock (_lock)
        {
            return key.HasHold || key.Lost.IsCancellationRequested ? null : Pin(key, PinKind.Hold);
        }
    }

    public void EndQuery(KeyQuery query)
    {
        lock (_lock)
        {
            if (--query.Callers == 0)
            {
                query.Grant?.Dispose();
            }
        }
    }

    public void Unpin(HeldKey key, PinKind kind)
    {
        lock (_lock)
        {
            key.CountPin(kind, -1);
            if (key.IsPinned || _held.GetValueOrDefault(key.Hash) != key)
            {
                return;
            }

            if (key.IsKept && !_isStopping)
            {
                _kept.Add(key, time.GetElapsedTime(_origin));
            }
            else
            {
                Release(key);
            }
        }
    }

    /// <summary>Reads the clock. After a stall, this instance serves no key until all others have reported.</summary>
    /// <returns>Whether this instance is running.</returns>
    private bool Enter()
    {
        TimeSpan before = _now;
        _now = time.GetElapsedTime(_origin);
        if (_view is not null && _now - before > s_stallDuration)
        {
            _isInDoubt = true;
            StartEpoch(_view, trustsPast: false);
        }

        return _view is not null;
    }

    private KeyPin Pin(HeldKey key, PinKind kind)
    {
        if (key is { IsKept: true, IsPinned: false })
        {
            _kept.Remove(key);
        }

        key.CountPin(kind, 1);
        return new KeyPin(this, key, kind);
    }

    private void Release(HeldKey key)
    {
        _held.Remove(key.Hash);
        Send(key.Owner, new HolderMessage(HolderMessageKind.Release, _view!.Hash) { Key = key.Hash });
    }

    private KeyQuery JoinQuery(KeyHash key)
    {
        if (_queries.TryGetValue(key, out KeyQuery? query))
        {
            query.Callers++;
            return query;
        }

        if (_held.Count + _queries.Count >= limits.Keys)
        {
            Release(_kept.TakeOldest(_now) ?? throw new InvalidOperationException(
                $"This instance has {limits.Keys} keys in use, which is the limit. Dispose the holds of idle keys."));
            diagnostics.OnKeyEvicted();
        }

        query = _queries[key] = new KeyQuery(++_lastQuery, _view!.FindOwner(key)) { Callers = 1 };
        Send(query.Owner, new HolderMessage(HolderMessageKind.Query, _view.Hash) { Key = key, Number = query.Number });
        return query;
    }

    private void WithdrawQueries(NodeId? owner)
    {
        foreach ((KeyHash key, KeyQuery query) in _queries)
        {
            if (owner is null || query.Owner == owner)
            {
                _queries.Remove(key);
                query.Reply.SetResult(NodeId.None);
            }
        }
    }

    private void Send(NodeId receiver, HolderMessage message)
    {
        if (_view!.Find(receiver) is { } member)
        {
            Send(member, message);
        }
    }

    private void Send(Member receiver, HolderMessage message)
    {
        if (receiver.Id == self)
        {
            Handle(receiver, message);
        }
        else
        {
            send(receiver, message);
        }
    }

    private void Handle(Member sender, HolderMessage message)
    {
        if (message.Kind == HolderMessageKind.ReportRequest)
        {
            AlignView(sender, message);
        }

        // The instance whose view changes last starts the exchange of reports, so other views can be ignored.
        bool isSameView = message.View == _view!.Hash;
        Searches.Observe(sender.Id, message);
        switch (message.Kind)
        {
            case HolderMessageKind.Query:
                NodeId holder = isSameView || _view.Contains(sender.Id)
                    ? _directory.FindOrGrant(message.Key, sender.Id, isSameView, _now)
                    : NodeId.None;
                Send(sender, message with { Kind = HolderMessageKind.Reply, Holder = holder });
                break;
            case HolderMessageKind.Reply:
                OnReply(message);
                break;
            case HolderMessageKind.Search when _held.ContainsKey(message.Key):
            case HolderMessageKind.HoldSearch
                when _held.GetValueOrDefault(message.Key) is { HasHold: true } or { IsKept: true }:
                Send(sender, message with { Kind = HolderMessageKind.Found });
                break;
            case HolderMessageKind.Release:
                _directory.Release(message.Key, sender.Id);
                break;
            case HolderMessageKind.ReportRequest when isSameView:
                ReportOnce(sender, message.Number);
                break;
            case HolderMessageKind.Report when isSameView:
                OnReport(sender, message);
                break;
            case HolderMessageKind.ProxyReport:
                OnProxyReport(sender, message.Proxy!, isCurrent: isSameView && message.Number == _directory.Epoch);
                break;
            case HolderMessageKind.Lose when isSameView && _held.Remove(message.Key, out HeldKey? lost):
                lost.OnLost();
                _kept.Remove(lost);
                diagnostics.OnKeyLost();
                break;
        }
    }

    private void OnReply(HolderMessage reply)
    {
        if (!_queries.TryGetValue(reply.Key, out KeyQuery? query) || query.Number != reply.Number)
        {
            return;
        }

        _queries.Remove(reply.Key);
        if (reply.Holder == self)
        {
            query.Grant = Pin(_held[reply.Key] = new HeldKey(reply.Key, query.Owner, _now), PinKind.Brief);
        }

        if (query.Callers == 0)
        {
            query.Grant?.Dispose();
        }

        query.Reply.SetResult(reply.Holder);
    }
}
