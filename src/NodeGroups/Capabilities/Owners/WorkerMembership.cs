using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Owners;

/// <summary>Joins and leaves a group as a member that runs its jobs. The application may stay in the group for another
/// purpose. Calls must not overlap.</summary>
/// <param name="node">The node.</param>
/// <param name="group">The group.</param>
/// <param name="context">The node's parts; null if the node is a fake, or an application's wrapper.</param>
/// <param name="isSingleJob">Whether the node joins as a candidate, and works only after <see
/// cref="SetWorking"/>.</param>
internal sealed class WorkerMembership(INode node, GroupName group, NodeContext? context, bool isSingleJob)
{
    private IGroup? _handle;
    private bool _isWorking;

    /// <summary>Gets the node's parts. After a join, only a fake has none, because a wrapper of a real node still
    /// returns real groups.</summary>
    public NodeContext? Context { get; private set; } = context;

    /// <summary>Gets whether this node has announced that it runs the jobs, or is a candidate. The first join of a
    /// wrapper cannot announce that.</summary>
    public bool IsWorker { get; private set; }

    public async Task<IGroup> JoinAsync(bool isWorker, CancellationToken cancellationToken)
    {
        // The announcement comes first, so that other nodes learn of it together with the join.
        Announce(isWorker);
        try
        {
            _handle ??= await node.JoinAsync(group, null, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            Announce(isWorker: false);
            throw;
        }

        Context ??= (_handle as INodeInternals)?.Context;
        return _handle;
    }

    /// <summary>Turns a candidate into a worker, or back. It does not wait for the node's loop.</summary>
    public void SetWorking(bool isWorking)
    {
        if (_isWorking != isWorking)
        {
            _isWorking = isWorking;
            Context!.Runtime.Post(new AnnounceJobs(group, isWorking));
        }
    }

    public async Task LeaveAsync()
    {
        try
        {
            if (_handle is { } handle)
            {
                _handle = null;
                await handle.DisposeAsync().ConfigureAwait(false);
            }
        }
        finally
        {
            SetWorking(false);
            Announce(isWorker: false);
        }
    }

    private void Announce(bool isWorker)
    {
        if (Context is not null && IsWorker != isWorker)
        {
            IsWorker = isWorker;
            Context.Runtime.Execute(
                isSingleJob ? new AnnounceCandidate(group, isWorker) : new AnnounceJobs(group, isWorker));
        }
    }
}
