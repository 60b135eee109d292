using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>The invariant "progress": a machine that is advanced must get a later deadline.</summary>
/// <remarks>It may take a few repetitions, as due work can make other work due.</remarks>
internal sealed class ProgressGuard
{
    /// <summary>The name under which a violation is reported.</summary>
    public const string Name = "progress";

    /// <summary>The maximum number of times that a machine may be advanced at one time.</summary>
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
