using NodeGroups.Gossip;
using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>Spreads the tags with which a node starts: it gives them to its seed node, which gossips them.</summary>
/// <remarks>Only the seed node knows whether hundreds start at once. A message for each node of such a crowd would
/// overload the cluster, so the comparisons after it bring their tags.</remarks>
internal sealed class TagIntroduction(ValuePeers peers, ValueGossip gossip)
{
    /// <summary>So many joins in an interval can be the start of a crowd.</summary>
    private const int FastGrowth = 8;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);
    private static readonly CallOptions s_options = new() { Timeout = TimeSpan.FromSeconds(10) };

    private readonly NodeContext _context = peers.Context;

    private int Members => peers.Group.View.Members.Count;

    /// <summary>Hands in this node's tags, and gossips them itself if that fails. Never throws.</summary>
    public async Task IntroduceAsync(ValueEntry tags)
    {
        if (peers.Choose(prefersConnected: true) is not [var seed, ..])
        {
            return;
        }

        MergeRequest request = new(peers.Group.Name, [tags], IsForAll: true);
        MergeReply? reply = await peers.CallAsync(seed, ValueMethods.Merge, request, s_options).ConfigureAwait(false);
        if (reply is not { IsKept: true })
        {
            await SpreadAsync(tags).ConfigureAwait(false);
        }
    }

    /// <summary>Gossips a new node's tags, unless it is part of a crowd. Never throws.</summary>
    public async Task SpreadAsync(ValueEntry tags)
    {
        CancellationToken stopped = _context.Runtime.Stopped;
        int before = 0;
        while (Members > Neighbours.AllUpTo && Members - before >= FastGrowth && !_context.Runtime.Machine.IsInCrowd)
        {
            before = Members;
            await Task.Delay(s_interval, _context.Options.TimeProvider, stopped)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!_context.Runtime.Machine.IsInCrowd && !stopped.IsCancellationRequested)
        {
            gossip.Send(tags);
        }
    }
}
