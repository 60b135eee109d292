using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// The gossip strategy in which each node sends a new rumor to random members in every round, for a fixed hot time
/// (infect-forever; Frieze and Grimmett, 1985; Pittel, 1987).
/// </summary>
/// <remarks>
/// Bit 0 of a rumor's state is set if the rumor is hot. The higher bits hold the end of its hot time in ticks.
/// </remarks>
internal sealed class PushForeverStrategy(PushForeverOptions options) : IRepeatsCopies
{
    private readonly HotRumorList _hot = new();
    private readonly PeerSampleBuffer _peers = new();

    public void OnRumor(in RumorHeader rumor, IGossipContext context)
    {
        if (rumor.IsRepair)
        {
            return;
        }

        context.StateOf(rumor.Id) = ((ulong)(context.Now + options.HotTime).Ticks << 1) | 1;
        Send(rumor.Id, context);
        _hot.Add(rumor.Id);
        context.ScheduleRound(options.RoundInterval);
    }

    public void OnRound(IGossipContext context)
    {
        for (int i = 0; i < _hot.Count; i++)
        {
            ulong state = context.StateOf(_hot[i]);
            if ((state & 1) != 0 && context.Now < MonotonicTime.FromOrigin(new TimeSpan((long)(state >> 1))))
            {
                Send(_hot[i], context);
                _hot.Keep(i);
            }
        }

        if (_hot.EndPass())
        {
            context.ScheduleRound(options.RoundInterval);
        }
    }

    private void Send(in RumorId rumor, IGossipContext context) =>
        _peers.Send(EffectiveFanout.PeersOf(options.Fanout, context), GossipMessage.Payload(rumor), context);
}
