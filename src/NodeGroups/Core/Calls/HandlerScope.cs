namespace NodeGroups.Runtime;

/// <summary>One run of a handler: finds it from the running code, also after an <c>await</c>, and cancels its
/// token.</summary>
/// <remarks>What a handler leaves behind, such as a timer or a task, keeps this object. So it is never used again, and
/// releases the handler at its end.</remarks>
internal sealed class HandlerScope(ICallingHandler handler) : CancellationTokenSource
{
    private static readonly AsyncLocal<HandlerScope?> s_current = new();

    private volatile ICallingHandler? _handler = handler;
    private volatile bool _holdsThread;
    private volatile bool _isRefused;
    private bool _heldThread;

    /// <summary>The run to which this code belongs; null outside of handlers.</summary>
    public static HandlerScope? Current => s_current.Value is { _handler: not null } scope ? scope : null;

    /// <summary>Whether the handler need not start.</summary>
    public bool IsRefused
    {
        get => _isRefused;
        set => _isRefused = value;
    }

    /// <summary>Whether the handler has neither ended nor waited.</summary>
    public bool HoldsThread
    {
        get => _holdsThread;
        set => _holdsThread = value;
    }

    /// <summary>Returns whether the handler has neither ended nor waited since the last call. For one thread.</summary>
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
