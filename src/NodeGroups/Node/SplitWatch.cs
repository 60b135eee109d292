using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Stops a node that has started alone, once its seeds folder proves that an older node is running which it
/// cannot join. It also explains such failures.</summary>
/// <remarks>Usually the older node's lock is that proof, and this node does not start at all. Where locks are not
/// shared, a running node looks like a killed one until it writes its file again. A node that has had another member
/// is never stopped, so that a stray node cannot end a healthy cluster.</remarks>
internal sealed class SplitWatch
{
    private readonly Node _node;
    private readonly SeedFolderEntry _entry;
    private readonly Action _stop;

    /// <summary>The nodes that were listed before this node started.</summary>
    private readonly IReadOnlyList<ListedNode> _older;

    /// <summary>The older nodes that this node cannot join, as they were listed when that was first known.</summary>
    private readonly Dictionary<NodeAddress, ListedNode> _split = [];

    private bool _hasStopped;

    private SplitWatch(Node node, SeedFolderEntry entry, Action stop)
    {
        (_node, _entry, _stop) = (node, entry, stop);
        _older = entry.Listed;
    }

    private IReadOnlyList<RegisteredSeed> Unjoinable => _node.Runtime.Machine.UnjoinableSeeds;

    private bool CanBeSplit => _node.HasStarted && !_node.Context.History.HasHadMember && !_node.Context.IsStopping;

    /// <summary>Watches a node that has not been run yet.</summary>
    /// <param name="node">The node.</param>
    /// <param name="entry">Its entry in the seeds folder.</param>
    /// <param name="stopApplication">Stops the node's application; null to stop only the node.</param>
    public static void Attach(Node node, SeedFolderEntry entry, Action? stopApplication)
    {
        SplitWatch watch = new(node, entry, stopApplication ?? (() => _ = node.StopAsync(grace: null)));
        entry.FindMembers = () => node.All.View.Members.Where(member => member.Id != node.Id);
        entry.OnListed = watch.Check;
        node.Context.DialProblems.Refine = watch.Refine;
    }

    private static bool IsLoopback(NodeAddress address) => TcpTransportFactory.IsLoopback(address.Host);

    /// <summary>Explains why no node seems to be at the address of a node that is running.</summary>
    private static DialProblem Explain(NodeAddress address, DialProblem? problem)
    {
        if (problem is { Signal: not (PeerSignal.Refused or PeerSignal.Self) })
        {
            return problem;
        }

        string text = IsLoopback(address)
            ? "the seeds folder shows a running node at that loopback address, which must be in another container or "
                + "on another machine. On all instances, set Listen to an address that the others can reach, such as "
                + "0.0.0.0:7400."
            : "the seeds folder shows a running node at that address, but the address does not lead to that node. "
                + "Check Listen and Advertise on all instances.";

        // The dial's signal would mislead: the node has not exited, and the seed is not this node.
        return new DialProblem(PeerSignal.None, text);
    }

    private DialProblem? Refine(NodeAddress address, DialProblem? problem) =>
        Unjoinable.Any(seed => seed.IsRunning && seed.Address == address) ? Explain(address, problem) : problem;

    /// <summary>Checks the latest listing. The entry never calls this method concurrently.</summary>
    private void Check()
    {
        if (!CanBeSplit)
        {
            return;
        }

        foreach (ListedNode listed in _entry.Listed)
        {
            if (listed.Seed.Address == _node.Address || ObserveWrite(listed))
            {
                // Use another thread, because the application's callbacks may block.
                _node.Context.Loops.StartOnce("checking for a second cluster", () => StopIfSplitAsync(listed.Seed));
                return;
            }
        }
    }

    /// <summary>Records the time of an older node's file.</summary>
    /// <returns>Whether that node has written its file after it turned out that this node cannot join it.</returns>
    private bool ObserveWrite(ListedNode listed)
    {
        (NodeAddress address, NodeId id, _) = listed.Seed;

        // A node on loopback can still connect to a node that listens on the network, so the two will merge.
        bool willConnect = IsLoopback(address) && !IsLoopback(_node.Address);
        if (willConnect || !_older.Any(older => IsSameNode(older.Seed)) || !Unjoinable.Any(IsSameNode))
        {
            _split.Remove(address);
            return false;
        }

        _split.TryAdd(address, listed);
        return listed.Written > _split[address].Written;

        bool IsSameNode(RegisteredSeed seed) => seed.Address == address && seed.Id == id;
    }

    private async Task StopIfSplitAsync(RegisteredSeed other)
    {
        if (await IsReachableAsync(other).ConfigureAwait(false) || !CanBeSplit
            || Interlocked.Exchange(ref _hasStopped, true))
        {
            return;
        }

        string problem = Explain(other.Address, _node.Context.DialProblems.Find(other.Address)).Text;
        _node.Failure = JoinFailedException.StartedSecondCluster(new SeedFailure(other.Address, problem));
        NodeLog.SecondCluster(_node.Context.Logger, other.Address, problem);
        _stop();
    }

    /// <summary>Dials a node again. The latest failure may predate the write, and a file without an ID does not show
    /// that a new process has written it.</summary>
    private async Task<bool> IsReachableAsync(RegisteredSeed other) =>
        await _node.Context.Transport.QueryAsync(other.Address).ConfigureAwait(false) is { IsNone: false } found
        && found != _node.Id && (other.Id.IsNone || found == other.Id);
}
