using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>
/// Detects a livelock in a simulated node: a protocol machine that keeps asking to be advanced while no time passes.
/// </summary>
/// <remarks>A few repetitions are normal, because due work can make other work due.</remarks>
internal sealed class ProgressGuard
{
    /// <summary>The name under which a violation is reported.</summary>
    public const string Name = "progress";

    /// <summary>The maximum number of times that a machine may be advanced at the same virtual instant.</summary>
    public const int Limit = 1000;

    private MonotonicTime? _last;
    private int _repeats;

    /// <summary>Records that a machine is about to be advanced.</summary>
    /// <returns>The violation, or null.</returns>
    public string? Advance(MonotonicTime now)
    {
        _repeats = _last == now ? _repeats + 1 : 1;
        _last = now;
        return _repeats > Limit ? "The node repeatedly asks to be advanced without any time passing." : null;
    }
}
