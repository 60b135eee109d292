using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// The gossip strategy in which each node sends a new rumor to random members in rounds, until it loses interest
/// (Demers et al., Epidemic Algorithms for Replicated Database Maintenance, 1987).
/// </summary>
/// <remarks>
/// <para>A node sends a new rumor immediately, and in at most 64 rounds. With feedback and without a coin, it stops
/// after K consecutive contacts that already had the rumor. A contact that sends no feedback before the next round
/// counts as useful.</para>
/// <para>In a rumor's state, bit 0 means that the rumor is hot, and bit 1 that feedback has arrived since the last
/// round. Bits 8 to 31 count contacts, and the higher bits count rounds. Once feedback has stopped the rumor, bit 2 is
/// set, and the bits from 8 hold the time of that in milliseconds.</para>
/// </remarks>
internal sealed class RumorMongeringStrategy(RumorMongeringOptions options) : IRepeatsCopies
{
    private const int RoundLimit = 64;
    private const ulong HotBit = 1;
    private const ulong FeedbackBit = 2;
    private const ulong EndedBit = 4;
    private const ulong OneContact = 1UL << 8;
    private const ulong ContactMask = 0xFFFFFFUL << 8;
    private const ulong OneRound = 1UL << 32;
    private readonly HotRumorList _hot = new();
    private readonly PeerSampleBuffer _peers = new();
    private FeedbackLag _lag;

    public void OnRumor(in RumorHeader rumor, IGossipContext context)
    {
        if (rumor.IsRepair)
        {
            return;
        }

        context.StateOf(rumor.Id) = HotBit;
        if (Send(rumor.Id, context))
        {
            _hot.Add(rumor.Id);
            ScheduleRound(context);
        }
    }

    public void OnMessage(NodeId from, in GossipMessage message, IGossipContext context)
    {
        if (!options.UsesFeedback)
        {
            return;
        }

        if (message.Kind == GossipMessageKind.Payload && message.Value == 0)
        {
            context.Send(from, new GossipMessage(GossipMessageKind.Feedback, message.Rumor));
        }
        else if (message.Kind == GossipMessageKind.Feedback)
        {
            OnFeedback(ref context.StateOf(message.Rumor), context);
        }
    }

    public void OnRound(IGossipContext context)
    {
        for (int i = 0; i < _hot.Count; i++)
        {
            if (Send(_hot[i], context))
            {
                _hot.Keep(i);
            }
        }

        if (_hot.EndPass())
        {
            ScheduleRound(context);
        }
    }

    private void ScheduleRound(IGossipContext context) =>
        context.ScheduleRound(TimeSpan.Max(options.RoundInterval, _lag.FindAt(context.Now)));

    private void OnFeedback(ref ulong state, IGossipContext context)
    {
        if ((state & HotBit) != 0)
        {
            state |= FeedbackBit;
            CountContact(ref state, context);
            if ((state & HotBit) == 0)
            {
                state = EndedBit | (ReadMilliseconds(context) * OneContact);
            }
        }
        else if ((state & EndedBit) != 0)
        {
            _lag.Record(TimeSpan.FromMilliseconds(ReadMilliseconds(context) - (state / OneContact)), context.Now);
        }
    }

    private static ulong ReadMilliseconds(IGossipContext context) => (ulong)(context.Now - MonotonicTime.Zero).TotalMilliseconds;

    private bool Send(in RumorId rumor, IGossipContext context)
    {
        ref ulong state = ref context.StateOf(rumor);
        if ((state & HotBit) == 0)
        {
            return false;
        }

        if (options.UsesFeedback && (state & FeedbackBit) == 0)
        {
            state &= ~ContactMask;
        }

        state = (state & ~FeedbackBit) + OneRound;
        GossipMessage payload = GossipMessage.Payload(rumor);
        foreach (NodeId peer in _peers.Draw(EffectiveFanout.PeersOf(options.Fanout, context), context))
        {
            if ((state & HotBit) == 0)
            {
                break;
            }

            context.Send(peer, payload);
            if (!options.UsesFeedback)
            {
                CountContact(ref state, context);
            }
        }

        return (state & HotBit) != 0 && state / OneRound < RoundLimit;
    }

    private void CountContact(ref ulong state, IGossipContext context)
    {
        state += OneContact;
        bool isOver = options.UsesCoin
            ? context.NextRandom(options.K) == 0
            : (state & ContactMask) >> 8 >= (ulong)options.K;
        if (isOver)
        {
            state &= ~HotBit;
        }
    }
}
