using NodeGroups.Gossip;
using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>Fetches tags that a new node needs before they would arrive. Thread-safe.</summary>
/// <remarks>Nodes that start together leave their tags with the seed node, which spreads them late or not at all: see
/// <see cref="TagIntroduction"/>. The seed node is busy then, so it is asked only if the cluster has grown.</remarks>
/// <param name="peers">The members of <c>all</c>.</param>
/// <param name="copy">This node's copy.</param>
/// <param name="intake">Takes the tags.</param>
/// <param name="source">The member that has given the first copy.</param>
internal sealed class EarlyTags(ValuePeers peers, ValueCopy copy, ValueIntake intake, Member source)
{
    private static readonly TimeSpan s_youth = TimeSpan.FromMinutes(1);

    private readonly NodeContext _context = peers.Context;
    private readonly long _started = peers.Context.Options.TimeProvider.GetTimestamp();
    private readonly Lock _lock = new();
    private Task _fetching = Task.CompletedTask;
    private int _members;

    /// <summary>Gets whether this node is new in a cluster that is large enough for tags to come late.</summary>
    public bool IsUseful => peers.Group.View.Members.Count > Neighbours.AllUpTo
        && (_context.Runtime.Machine.IsInCrowd || _context.Options.TimeProvider.GetElapsedTime(_started) < s_youth);

    /// <summary>Completes when the views show the tags that the source has, or it has failed to answer.</summary>
    public Task FetchAsync()
    {
        GroupView view = peers.Group.View;
        lock (_lock)
        {
            if (_fetching.IsCompleted && view.Members.Count > _members && view.Contains(source.Id))
            {
                _members = view.Members.Count;
                _fetching = Background.Run(CompareAsync);
            }

            return _fetching;
        }
    }

    private async Task CompareAsync()
    {
        await new ValueComparison(peers, copy, intake, source).RunAsync(ComparisonPurpose.Repair).ConfigureAwait(false);
        _context.Runtime.CatchUp();
    }
}
