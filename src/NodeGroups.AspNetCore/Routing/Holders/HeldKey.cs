using System.Diagnostics.CodeAnalysis;

namespace NodeGroups.Routing;

/// <summary>Why an instance keeps a key.</summary>
internal enum PinKind
{
    /// <summary>The key was just granted, or a request has started during the shutdown.</summary>
    Brief,

    /// <summary>A routed request that started before the shutdown.</summary>
    Request,

    /// <summary>The application's exclusive hold.</summary>
    Hold,
}

/// <summary>A key that this instance holds, from its grant until it is released or lost. The lock of
/// <see cref="HolderProtocol"/> guards it.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and its token outlives the key.")]
internal sealed class HeldKey(KeyHash hash, NodeId owner, TimeSpan since)
{
    /// <summary>Null without pins, so that an idle key takes little memory.</summary>
    private CancellationTokenSource? _lost;
    private int _pins;
    private int _requests;

    public KeyHash Hash => hash;

    public TimeSpan Since => since;

    /// <summary>Gets or sets the key's owner in the current view.</summary>
    public NodeId Owner { get; set; } = owner;

    public bool HasHold { get; private set; }

    /// <summary>Gets whether the key would stay here even without new requests.</summary>
    public bool IsInLastingUse => HasHold || _requests > 0;

    public bool IsPinned => _pins > 0;

    /// <summary>Gets or sets whether the key stays here after its last pin.</summary>
    public bool IsKept { get; set; }

    /// <summary>Gets or sets from when a kept key without pins is idle. That is in the future while a hub connection
    /// may be between two requests.</summary>
    public TimeSpan IdleFrom { get; set; }

    /// <summary>Gets the token of a pinned key.</summary>
    public CancellationToken Lost => _lost!.Token;

    /// <param name="kind">The kind of pin.</param>
    /// <param name="change">1 to add a pin, and -1 to remove one.</param>
    public void CountPin(PinKind kind, int change)
    {
        _pins += change;
        _lost = IsPinned ? _lost ?? new CancellationTokenSource() : null;
        _requests += kind == PinKind.Request ? change : 0;
        HasHold = kind == PinKind.Hold ? change > 0 : HasHold;
    }

    /// <summary>Cancels <see cref="Lost"/>. The application's callbacks run on another thread.</summary>
    public void OnLost() => _ = _lost?.CancelAsync();
}

/// <summary>Keeps a key on this instance until it is disposed.</summary>
internal sealed class KeyPin(HolderProtocol protocol, HeldKey key, PinKind kind) : IKeyHold
{
    private bool _isDisposed;

    public HeldKey Key => key;

    public CancellationToken Lost { get; } = key.Lost;

    /// <inheritdoc cref="HolderProtocol.Keep"/>
    public void Keep(TimeSpan inUseFor) => protocol.Keep(key, inUseFor);

    public void Dispose()
    {
        if (!Interlocked.Exchange(ref _isDisposed, true))
        {
            protocol.Unpin(key, kind);
        }
    }
}
