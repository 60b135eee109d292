using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Brings a seed node that has just returned into the view of a node that leaves, so that it can get the
/// shared values. The other members may be leaving, too.</summary>
internal sealed class SeedContact(NodeContext context, SeedFinder finder)
{
    private const int SeedLimit = 8;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(0.5);

    /// <summary>Contacts the seed nodes, unless one is in view. Never throws.</summary>
    /// <param name="handOverTime">The time for handing the values over, of which this takes a third at most.</param>
    public async Task RunAsync(TimeSpan handOverTime)
    {
        HashSet<NodeAddress> seeds = [.. finder.Seeds.Where(seed => seed != context.Address)];
        if (context.Node.All.View.Members.Any(member => seeds.Contains(member.Address)))
        {
            return;
        }

        await Task.WhenAll(seeds.Take(SeedLimit).Select(ContactAsync))
            .WaitAsync(TimeSpan.Min(s_limit, handOverTime / 3), context.Options.TimeProvider)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        context.Runtime.CatchUp();
    }

    private async Task ContactAsync(NodeAddress seed)
    {
        context.Runtime.Post(new ContactSeed(seed));

        // Calls do not overtake membership: the first reply follows the node's answer, and the second its table.
        OutgoingCall ping = new(new Peer(NodeId.None, seed), default, BuiltInMethods.Ping.Name, default, s_limit);
        try
        {
            await context.Caller.CallAsync(ping, CancellationToken.None).ConfigureAwait(false);
            await context.Caller.CallAsync(ping, CancellationToken.None).ConfigureAwait(false);
        }
        catch (ObjectDisposedException)
        {
            // The node has stopped meanwhile.
        }
    }
}
