namespace NodeGroups.Gossip;

/// <summary>
/// Runs a limited number of gossip rounds after a new rumor. In each round, the node compares digests with a few random
/// peers.
/// </summary>
internal sealed class DigestRounds(TimeSpan interval)
{
    private readonly PeerSampleBuffer _peers = new();
    private int _remaining;

    /// <summary>Starts the rounds, or restarts their count.</summary>
    public void Start(int rounds, IGossipContext context)
    {
        _remaining = rounds;
        if (rounds > 0)
        {
            context.ScheduleRound(interval);
        }
    }

    public void Run(int peers, IGossipContext context)
    {
        if (_remaining <= 0)
        {
            return;
        }

        _peers.Send(peers, GossipMessage.Digest(), context);
        if (--_remaining > 0)
        {
            context.ScheduleRound(interval);
        }
    }
}
