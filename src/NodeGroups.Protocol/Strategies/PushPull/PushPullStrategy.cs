namespace NodeGroups.Gossip;

/// <summary>
/// The gossip strategy that sends a new rumor to random members, then compares digests with random members for a few
/// rounds, to fetch what the first copies missed (Karp, Schindelhauer, Shenker and Vöcking, 2000).
/// </summary>
internal sealed class PushPullStrategy(PushPullOptions options) : IGossipStrategy
{
    private readonly PushStrategy _push = new(options.Fanout);
    private readonly DigestRounds _rounds = new(options.RoundInterval);

    public void OnRumor(in RumorHeader rumor, IGossipContext context)
    {
        _push.OnRumor(rumor, context);
        _rounds.Start(options.Rounds, context);
    }

    public void OnRound(IGossipContext context) => _rounds.Run(1, context);
}
