using NodeGroups.Protocol;

namespace NodeGroups.Simulation.Spread;

/// <summary>
/// Models push gossip to random peers in synchronous rounds. An informed node pushes once (infect-and-die) or in every
/// round (infect-forever).
/// </summary>
internal sealed class PushKernel(SpreadOptions options, RoundState state) : RoundKernel(options, state)
{
    private readonly bool _forever = options.Mode == PushMode.Forever;
    private readonly TargetDraw _draw = new(options.Nodes, options.FanoutCount);
    private int _from;

    public override bool IsOver => _forever ? State.IsComplete : _from == State.Count;

    public override bool HopsAreRounds => !_forever;

    public override void Reset(ref RandomState random)
    {
        base.Reset(ref random);
        _draw.Reset();
        _from = 0;
    }

    public override void Round(ref RandomState random)
    {
        int from = _forever ? 0 : _from;
        int to = State.Count;
        _from = to;
        PayloadSends += (long)(to - from) * Fanout;
        for (int i = from; i < to; i++)
        {
            foreach (uint target in _draw.Next(State.Order[i], Fanout, ref random))
            {
                if (!IsLost(ref random))
                {
                    State.Inform(target);
                }
            }
        }
    }

    public override int BusiestSends(int rounds) => _forever ? Fanout * rounds : Fanout;
}
