namespace NodeGroups.Runtime;

/// <summary>The ambient context and cancellation source of one run of a handler. It flows across <c>await</c>, so that
/// outgoing calls can find the handler that makes them.</summary>
/// <remarks>Timers and tasks that a handler starts can keep this object alive. So it is never reused, and it drops its
/// reference to the handler when the run ends.</remarks>
internal sealed class HandlerScope(ICallingHandler handler) : CancellationTokenSource
{
    private static readonly AsyncLocal<HandlerScope?> s_current = new();

    private volatile ICallingHandler? _handler = handler;
    private volatile bool _holdsThread;
    private volatile bool _isRefused;
    private bool _heldThread;

    /// <summary>The run to which this code belongs; null outside of handlers.</summary>
    public static HandlerScope? Current => s_current.Value is { _handler: not null } scope ? scope : null;

    /// <summary>Whether the run was cancelled, so that the handler need not start.</summary>
    public bool IsRefused
    {
        get => _isRefused;
        set => _isRefused = value;
    }

    /// <summary>Whether the handler has neither returned nor reached its first asynchronous wait.</summary>
    public bool HoldsThread
    {
        get => _holdsThread;
        set => _holdsThread = value;
    }

    /// <summary>Returns whether the handler has held its thread since the previous check. Only one thread may call
    /// it.</summary>
    public bool StillHoldsThread()
    {
        bool held = _heldThread;
        _heldThread = _holdsThread;
        return held && _heldThread;
    }

    public void Enter() => s_current.Value = this;

    public void Leave()
    {
        _handler = null;
        s_current.Value = null;
    }

    /// <summary>Notifies the handler that it has made a call.</summary>
    public void OnCallStarted() => _handler?.OnCallStarted(this);

    /// <summary>Notifies the handler, if it still runs, that its call has ended.</summary>
    public void OnCallEnded() => _handler?.OnCallEnded(this);
}
