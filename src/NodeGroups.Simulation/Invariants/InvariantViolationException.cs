namespace NodeGroups.Simulation;

/// <summary>Thrown by a simulation if an invariant does not hold, or if a gossip strategy throws. The
/// simulation cannot continue.</summary>
/// <remarks>If a strategy has thrown, <see cref="Invariant"/> is <c>StrategyDoesNotThrow</c>, and
/// <see cref="Exception.InnerException"/> is the strategy's exception.</remarks>
public sealed class InvariantViolationException : Exception
{
    internal InvariantViolationException(string invariant, string message, Exception? cause = null)
        : base(message, cause) => Invariant = invariant;

    /// <summary>Gets the name of the invariant.</summary>
    public string Invariant { get; }
}
