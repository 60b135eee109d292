using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Searches once more for seed nodes during shutdown, so that a seed node that has just started can receive
/// the shared values. The values could otherwise be lost, because the other members may be leaving too.</summary>
internal sealed class ShutdownSeedSearch(NodeContext context, SeedFinder finder)
{
    private const int SeedLimit = 8;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(0.5);

    private readonly Lock _lock = new();
    private readonly HashSet<NodeAddress> _contacted = [];

    /// <summary>Contacts the seed nodes that are not in view, unless a configured seed node is in view. Never
    /// throws.</summary>
    /// <param name="handOverTime">The time for handing over the values. This method uses at most a third of it.</param>
    public async Task RunAsync(TimeSpan handOverTime)
    {
        // Only configured seed nodes count. If a source lists all instances, every leaving instance is a seed node too.
        if (context.Node.All.View.Members.Any(
            member => member.Id != context.Id && context.Options.Seeds.Contains(member.Address)))
        {
            return;
        }

        // The successor may have started since the last search. A source that hangs must not delay the other contacts.
        Task[] searches = [Task.CompletedTask, .. finder.SearchAgain(context.Runtime.Stopped)];
        await Task.WhenAll(searches.Select(ContactAfterAsync))
            .WaitAsync(TimeSpan.Min(s_timeout, handOverTime / 3), context.Options.TimeProvider)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        context.Runtime.CatchUp();
    }

    private async Task ContactAfterAsync(Task search)
    {
        await search.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        IEnumerable<NodeAddress> absent =
            finder.Seeds.Except([context.Address, .. context.Node.All.View.Members.Select(static one => one.Address)]);
        NodeAddress[] seeds;
        lock (_lock)
        {
            seeds = [.. absent.Except(_contacted).Take(SeedLimit)];
            _contacted.UnionWith(seeds);
        }

        await Task.WhenAll(seeds.Select(ContactAsync)).ConfigureAwait(false);
    }

    private async Task ContactAsync(NodeAddress seed)
    {
        context.Runtime.Post(new ContactSeed(seed));

        // Calls do not overtake membership messages. So the first reply arrives after the seed node's answer to the
        // contact, and the second reply after its table.
        OutgoingCall ping = new(new Peer(NodeId.None, seed), default, BuiltInMethods.Ping.Name, default, s_timeout);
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
