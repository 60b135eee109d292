using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>Settings of the spread model: one rumor, in synchronous rounds or in time, in a group with loss and
/// undetected crashes.</summary>
/// <remarks>Immutable; checked by <see cref="Validate"/>, which <see cref="SpreadModel"/> calls.</remarks>
public sealed record SpreadOptions
{
    /// <summary>The largest number of nodes: 16,777,216.</summary>
    public const int NodeLimit = 1 << 24;

    /// <summary>The largest number of trials in one run: 10,000,000.</summary>
    public const int TrialLimit = 10_000_000;

    /// <summary>The largest number of rings: 64; beyond it a broadcast is cheaper.</summary>
    public const int RingLimit = 64;

    /// <summary>Gets the way in which the rumor spreads.</summary>
    /// <value>The default is <see cref="SpreadStrategy.Push"/>.</value>
    public SpreadStrategy Strategy { get; init; }

    /// <summary>Gets how long a node pushes; used by <see cref="SpreadStrategy.Push"/> only.</summary>
    /// <value>The default is <see cref="PushMode.Die"/>.</value>
    public PushMode Mode { get; init; }

    /// <summary>Gets the number of nodes that one node contacts in a round; not used by
    /// <see cref="SpreadStrategy.Broadcast"/>.</summary>
    /// <value>The default is null. That means 4 for rings, enough to reach every node with probability 0.999999 for
    /// infect-and-die push, and 1 for other models. With <see cref="Code"/>, it means the library's default. A fan-out
    /// given as a reliability takes <see cref="Loss"/> and <see cref="Crash"/> into account.</value>
    public Fanout? Fanout { get; init; }

    /// <summary>Gets which contacts make a node stop; used by <see cref="SpreadStrategy.Rumor"/> only.</summary>
    /// <value>The default is <see cref="MongeringKind.Feedback"/>.</value>
    public MongeringKind Kind { get; init; }

    /// <summary>Gets the rule by which a node stops; used by <see cref="SpreadStrategy.Rumor"/> only.</summary>
    /// <value>The default is <see cref="MongeringStop.Counter"/>.</value>
    public MongeringStop Stop { get; init; }

    /// <summary>Gets k, the contacts until a node stops; used by <see cref="SpreadStrategy.Rumor"/> only.</summary>
    /// <value>At least 1; the default is that of <see cref="RumorMongeringOptions.K"/>, 3.</value>
    public int StopCount { get; init; } = new RumorMongeringOptions().K;

    /// <summary>Gets the latency of messages.</summary>
    /// <value>The default is null, for synchronous rounds. With <see cref="Code"/>, null means that every message takes
    /// one unit of time, so that hops equal rounds.</value>
    public SpreadLatency? Latency { get; init; }

    /// <summary>Gets the code to run in place of <see cref="Strategy"/>: a strategy of the library or your own, as
    /// nodes run it.</summary>
    /// <value>Null, the default, for the model.</value>
    public GossipStrategy? Code { get; init; }

    /// <summary>Gets the settings of <see cref="Code"/>: repair, view and number of rumors.</summary>
    public SpreadEngineOptions Engine { get; init; } = new();

    /// <summary>Gets the size of the rumor's payload.</summary>
    /// <value>0 to 1 GiB; the default is 1,024 bytes.</value>
    public int PayloadBytes { get; init; } = 1_024;

    /// <summary>Gets the number of nodes, dead ones included.</summary>
    /// <value>1 to <see cref="NodeLimit"/>; the default is 1,000.</value>
    public int Nodes { get; init; } = 1_000;

    /// <summary>Gets the number of trials. Each starts anew.</summary>
    /// <value>1 to <see cref="TrialLimit"/>; the default is 100.</value>
    public int Trials { get; init; } = 100;

    /// <summary>Gets the probability with which a message is lost, independently of all others.</summary>
    /// <value>At least 0 and below 1; the default is 0.</value>
    public double Loss { get; init; }

    /// <summary>
    /// Gets the share of nodes that are dead from the start. Their number is rounded down. Live nodes still send to
    /// them.
    /// </summary>
    /// <value>At least 0 and below 1; the default is 0. The origin is never dead.</value>
    public double Crash { get; init; }

    /// <summary>Gets the seed; each trial has its own sequence, drawn from the seed and its number.</summary>
    /// <value>The default is 1.</value>
    public ulong Seed { get; init; } = 1;

    /// <summary>Gets the maximum length of a trial in rounds or mean latencies.</summary>
    /// <value>At least 1; the default is 100,000.</value>
    public int RoundLimit { get; init; } = 100_000;

    /// <summary>Gets the number of live nodes.</summary>
    /// <value>At least 1: the origin.</value>
    public int Live => SpreadMath.Live(Nodes, Crash);

    /// <summary>Gets the number of nodes one node contacts in a round, for this number of nodes.</summary>
    /// <value>0 to <see cref="Nodes"/> − 1; for a broadcast, all others; with <see cref="Code"/> the group's fan-out,
    /// which a strategy with its own does not use.</value>
    public int FanoutCount => Strategy switch
    {
        _ when Code is not null => (Fanout ?? GroupGossipOptions.Default.Fanout).For(Nodes, Loss, Crash),
        SpreadStrategy.Broadcast => Nodes - 1,
        SpreadStrategy.Push when Mode == PushMode.Die =>
            (Fanout ?? NodeGroups.Fanout.ForReliability(0.999999)).For(Nodes, Loss, Crash),
        SpreadStrategy.Ring => EffectiveFanout.RingsFor(Fanout ?? NodeGroups.Fanout.Constant(4), Nodes, Loss, Crash),
        _ => (Fanout ?? NodeGroups.Fanout.Constant(1)).For(Nodes, Loss, Crash),
    };

    /// <summary>Checks all values.</summary>
    /// <exception cref="ArgumentException">A value is out of its range. The message lists all such values.</exception>
    public void Validate()
    {
        List<string> problems = [];
        Require(Nodes is >= 1 and <= NodeLimit, $"{nameof(Nodes)} must be 1 to {NodeLimit}, not {Nodes}");
        Require(Trials is >= 1 and <= TrialLimit, $"{nameof(Trials)} must be 1 to {TrialLimit}, not {Trials}");
        Require(Loss is >= 0 and < 1, $"{nameof(Loss)} must be at least 0 and below 1, not {Loss}");
        Require(Crash is >= 0 and < 1, $"{nameof(Crash)} must be at least 0 and below 1, not {Crash}");
        Require(StopCount >= 1, $"{nameof(StopCount)} must be at least 1, not {StopCount}");
        Require(RoundLimit >= 1, $"{nameof(RoundLimit)} must be at least 1, not {RoundLimit}");
        Require(Enum.IsDefined(Strategy), $"{nameof(Strategy)} {Strategy} is unknown");
        Require(
            PayloadBytes is >= 0 and <= 1 << 30,
            $"{nameof(PayloadBytes)} must be 0 to {1 << 30}, not {PayloadBytes}");
        Require(Latency is not { } latency || Enum.IsDefined(latency), $"{nameof(Latency)} {Latency} is unknown");
        if (Code is not null)
        {
            Engine.Check(this, Require);
        }
        else if (Latency is not null)
        {
            Require(
                Strategy is not (SpreadStrategy.PushPull or SpreadStrategy.Rumor),
                $"{Strategy} models rounds, not latencies, so pass the library's strategy as {nameof(Code)} instead");
        }

        if (problems.Count == 0 && Nodes > 1 && Code is null)
        {
            Require(FanoutCount >= 1, $"{nameof(Fanout)} must be at least 1");
            Require(
                Strategy != SpreadStrategy.Ring || FanoutCount <= RingLimit,
                $"{nameof(Fanout)} must be at most {RingLimit} for rings, not {FanoutCount}");
        }

        if (problems.Count > 0)
        {
            throw new ArgumentException(string.Join("; ", problems) + ".");
        }

        void Require(bool holds, FormattableString problem)
        {
            if (!holds)
            {
                problems.Add(FormattableString.Invariant(problem));
            }
        }
    }
}
