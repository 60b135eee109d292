using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Divides the time in which a node has to stop among the steps of its shutdown. Leaving a group uses the same
/// default timeouts.</summary>
/// <param name="grace">The timeout of the whole shutdown; null to give each step its default timeout.</param>
/// <param name="hasChildren">Whether the node has children to stop. The earlier steps then get less of the
/// time.</param>
/// <param name="time">The clock.</param>
/// <param name="hostTimeout">Is cancelled when the application's host stops waiting. See
/// <see cref="HostTimeout"/>.</param>
internal sealed class ShutdownBudget(
    TimeSpan? grace, bool hasChildren, TimeProvider time, CancellationToken hostTimeout = default)
{
    private TimeSpan? _grace = grace;
    private bool _hasChildren = hasChildren;
    private long _started = time.GetTimestamp();

    public TimeProvider Time => time;

    /// <summary>Gets the token, usually from the application's host, that ends the waits without a default timeout. If
    /// it can be cancelled, handlers and services may take until then to finish.</summary>
    public CancellationToken HostTimeout => hostTimeout;

    /// <summary>Gets the extra time for shared values and acknowledgements while members still make progress, as on a
    /// slow link.</summary>
    public TimeSpan Overtime => _grace is null ? TimeSpan.FromMinutes(5) : TimeSpan.Zero;

    private TimeSpan? GraceLeft => _grace is { } whole ? TimeSpan.Max(whole - time.GetElapsedTime(_started), TimeSpan.Zero) : null;

    /// <summary>Returns how long a step may take from now on; null if the shutdown has no overall timeout and the step
    /// applies its own.</summary>
    public TimeSpan? TimeLeftFor(ShutdownStep step)
    {
        TimeSpan? defaultTimeout = DefaultTimeoutOf(step);
        if (_grace is not { } whole)
        {
            return defaultTimeout;
        }

        if (step is ShutdownStep.OwnedWork or ShutdownStep.Cache)
        {
            return GraceLeft / 2;
        }

        TimeSpan left = (whole * ShareUntilEndOf(step)) - time.GetElapsedTime(_started);
        left = left > TimeSpan.Zero ? left : TimeSpan.Zero;
        bool takesWholeShare =
            step is ShutdownStep.Values or ShutdownStep.Acks or ShutdownStep.Handlers or ShutdownStep.Children;
        return takesWholeShare || left < defaultTimeout ? left : defaultTimeout;
    }

    /// <summary>Divides the remaining time among the later steps. Call it after a step that has no fixed
    /// share.</summary>
    public void DivideRest(bool hasChildren)
    {
        _grace = GraceLeft;
        _hasChildren = hasChildren;
        _started = time.GetTimestamp();
    }

    /// <summary>Returns the budget for the last hand-over, whose times count from now.</summary>
    public ShutdownBudget FromNow() => new(GraceLeft, _hasChildren, time, hostTimeout);

    private TimeSpan? DefaultTimeoutOf(ShutdownStep step) => step switch
    {
        ShutdownStep.Values => TimeSpan.FromSeconds(1.5),
        ShutdownStep.Acks => WithUnused(0, endsAt: 4),
        ShutdownStep.Handlers => TimeSpan.FromSeconds(2),
        ShutdownStep.Services => TimeSpan.FromSeconds(1),
        ShutdownStep.OwnedWork or ShutdownStep.Cache or ShutdownStep.Children => null,
        ShutdownStep.Leaving => WithUnused(0.5, endsAt: 5),
        ShutdownStep.Transport => WithUnused(1, endsAt: 6),
        _ => TimeSpan.FromSeconds(1),
    };

    /// <summary>Returns the timeout of a step that sends the last messages, including the time that earlier steps left
    /// unused.</summary>
    private TimeSpan WithUnused(double seconds, double endsAt) =>
        TimeSpan.FromSeconds(Math.Max(seconds, endsAt - time.GetElapsedTime(_started).TotalSeconds));

    /// <summary>Returns the fraction of the overall timeout by which a step must have ended.</summary>
    private double ShareUntilEndOf(ShutdownStep step) => step switch
    {
        ShutdownStep.Values or ShutdownStep.Acks => _hasChildren ? 0.1 : 0.3,
        ShutdownStep.Handlers => _hasChildren ? 0.2 : 0.7,
        ShutdownStep.Services => _hasChildren ? 0.25 : 0.75,
        ShutdownStep.Children => _hasChildren ? 0.5 : 0.75,
        ShutdownStep.Leaving => 0.85,
        _ => 0.95,
    };
}
