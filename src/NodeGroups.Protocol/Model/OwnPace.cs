namespace NodeGroups.Protocol;

/// <summary>How promptly this node's process runs, as its shell measures it. The default is a prompt process.</summary>
/// <param name="Delay">The longest recent wait of a timer or a work item; zero if none was noticeable.</param>
/// <param name="Spell">For how long such waits have recurred; zero for a single one.</param>
/// <param name="Calm">The time since the last of them has ended.</param>
internal readonly record struct OwnPace(TimeSpan Delay, TimeSpan Spell, TimeSpan Calm = default)
{
    /// <summary>A request and its answer pass the pool's queue up to eight times, and the waits vary.</summary>
    private const int DelaysPerExchange = 16;

    /// <summary>A spell is noticed only some time after its start.</summary>
    private const int SpellMargin = 4;

    private static readonly TimeSpan s_late = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_sickness = TimeSpan.FromSeconds(3);

    /// <summary>Gets whether the delay alone can make a peer seem silent for a second.</summary>
    public bool IsLate => Delay >= s_late;

    /// <summary>Gets whether the delays last longer than a busy moment, so that others should avoid this node.</summary>
    public bool IsSlow => Spell >= s_sickness;

    /// <summary>Gets the longest silence of a peer that the delays can explain.</summary>
    /// <remarks>It has an end, so that a node which is always late still finds its dead peers.</remarks>
    public TimeSpan Allowance => TimeSpan.Min(Delay * DelaysPerExchange, (Spell + Delay) * SpellMargin);

    /// <summary>Returns whether a peer's answer may only be waiting in this process, so that its silence is no
    /// evidence. A delay that had ended when the silence began explains nothing.</summary>
    public bool Explains(TimeSpan silence) => silence < Allowance && silence < (silence - Calm) * SpellMargin;
}
