using System.Runtime.CompilerServices;
using NodeGroups.Protocol;

namespace NodeGroups.Simulation.Spread;

/// <summary>
/// The base class for models of a gossip strategy in synchronous rounds, which <see cref="RoundTrial"/> runs.
/// </summary>
internal abstract class RoundKernel(SpreadOptions options, RoundState state)
{
    private readonly uint _lossBits = LossBitsOf(options.Loss);

    public long PayloadSends { get; protected set; }

    public long ControlSends { get; protected set; }

    /// <summary>Gets whether no node has anything left to do.</summary>
    public abstract bool IsOver { get; }

    /// <summary>Gets whether a node that is informed in round r has received the rumor over r hops.</summary>
    public virtual bool HopsAreRounds => false;

    protected RoundState State { get; } = state;

    protected int Fanout { get; } = options.FanoutCount;

    /// <summary>Gets the bound below which 32 random bits mean that a message is lost.</summary>
    public static uint LossBitsOf(double loss) => (uint)Math.Min(uint.MaxValue, Math.Round(loss * 4294967296.0));

    /// <summary>Clears the state of the previous trial.</summary>
    public virtual void Reset(ref RandomState random)
    {
        PayloadSends = 0;
        ControlSends = 0;
    }

    public abstract void Round(ref RandomState random);

    /// <summary>Gets the copies sent by the busiest node.</summary>
    public abstract int BusiestSends(int rounds);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    protected bool IsLost(ref RandomState random) => _lossBits != 0 && (uint)random.Next() < _lossBits;
}
