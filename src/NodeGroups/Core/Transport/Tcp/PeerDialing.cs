using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>The dial state of one TCP peer: whether a dial is running, how the last dial ended, and the exponential
/// backoff before the next. The peer's lock guards it.</summary>
internal sealed class PeerDialing
{
    private const int MinimumMilliseconds = 50;
    private const int MaximumMilliseconds = 2000;
    private readonly FailureLogThrottle _logThrottle = new();
    private DialProblem? _problem;
    private ulong _accepted;
    private ulong _seen;
    private long _failedAt;
    private long _next;
    private int _retryDelay;
    private bool _isWaiting;

    /// <summary>Gets whether a dial runs or waits for a slot.</summary>
    public bool IsActive { get; private set; }

    /// <summary>Gets the failure of the last dial; <see cref="PeerSignal.None"/> if it succeeded.</summary>
    public PeerSignal LastFailure => Problem?.Signal ?? PeerSignal.None;

    /// <summary>Gets why the last dial failed; null if it succeeded. Needs no lock.</summary>
    public DialProblem? Problem => Volatile.Read(ref _problem);

    /// <summary>Gets the number of the peer's last dial that this node had accepted when its own current dial started.
    /// Needs no lock.</summary>
    public ulong Seen => Volatile.Read(ref _seen);

    /// <summary>Returns whether a frame may wait for a dial; false during the backoff after a failure. Membership needs
    /// a quick result, so its backoff is at most 50 ms.</summary>
    public bool IsPossible(long now, bool membership) =>
        IsActive || LastFailure == PeerSignal.None || now >= _next
        || (membership && now - _failedAt >= MinimumMilliseconds);

    /// <summary>Requests a dial.</summary>
    /// <param name="isUrgent">Whether the application now needs the dial. A dial that waits for a slot is then queued a
    /// second time.</param>
    /// <returns>Whether to queue a dial.</returns>
    public bool Request(bool isUrgent)
    {
        bool isQueued = !IsActive || (isUrgent && _isWaiting);
        _isWaiting |= !IsActive;
        IsActive = true;
        return isQueued;
    }

    /// <summary>Starts a queued dial that has received its slot.</summary>
    /// <returns>False if the dial is unnecessary, or was queued twice and has already run.</returns>
    public bool TryStart(bool isNeeded)
    {
        if (!_isWaiting)
        {
            return false;
        }

        _isWaiting = false;
        IsActive = isNeeded;
        Volatile.Write(ref _seen, _accepted);
        return isNeeded;
    }

    public void End()
    {
        IsActive = false;
        _isWaiting = false;
    }

    public void Succeeded(TcpConnection connection)
    {
        _retryDelay = 0;
        _logThrottle.End();
        Volatile.Write(ref _problem, null);
        if (connection.Dialled)
        {
            End();
        }
        else
        {
            _accepted = connection.Numbers.Dial;
        }
    }

    public void Failed(long now, DialProblem problem)
    {
        // Reset the backoff after a long time without failures.
        _retryDelay = now - _failedAt > 4 * MaximumMilliseconds ? 0 : _retryDelay;
        _retryDelay = Math.Clamp(2 * _retryDelay, MinimumMilliseconds, MaximumMilliseconds);
        _failedAt = now;
        _next = now + (_retryDelay / 2) + Random.Shared.Next((_retryDelay / 2) + 1);
        Volatile.Write(ref _problem, problem);
    }

    public bool ShouldLogFailure(long now) => _logThrottle.ShouldLog(now, out _);
}
