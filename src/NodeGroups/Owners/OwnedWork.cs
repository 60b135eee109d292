using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Owners;

/// <summary>One call of <see cref="OwnerExtensions.RunOwnedAsync"/>: follows the group's view, and claims and releases
/// keys.</summary>
internal sealed class OwnedWork : IOwnedWork, IDisposable
{
    private readonly Lock _lock = new();
    private readonly NodeId _self;
    private readonly IGroup _group;
    private readonly int _minimum;
    private readonly TimeProvider _time;
    private readonly OwnerReport _report;
    private readonly OwnerPeers? _peers;
    private readonly OwnedKey[] _keys;
    private readonly ILookup<ulong, OwnedKey> _keysByHash;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The last view that was applied; null before the first, and when the work ends.</summary>
    private GroupView? _view;

    /// <summary>The members that answer this node, while they are too few.</summary>
    private int? _inContact;

    private OwnedWork(
        NodeId self,
        NodeContext? context,
        IGroup group,
        string[] keys,
        Func<string, CancellationToken, Task> work,
        OwnerOptions options)
    {
        (_self, _group, _minimum) = (self, group, options.MinimumMembers);
        _time = context?.Options.TimeProvider ?? ProcessPlatform.Instance.Clock;
        _report = new OwnerReport(context?.Options.LoggerFactory, _time, group.Name);
        _peers = context is null ? null : new OwnerPeers(context, group, _report, _stop.Token);
        TakeOver takeOver = new(self, group, _peers, _time, _report);
        _keys = [.. keys.Select(key => new OwnedKey(key, work, takeOver, _time, _report))];
        _keysByHash = _keys.ToLookup(static key => key.Hash);
    }

    public GroupName Group => _group.Name;

    public static async Task RunAsync(
        INode node,
        GroupName name,
        string[] keys,
        Func<string, CancellationToken, Task> work,
        OwnerOptions options,
        CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        IGroup group = await node.JoinAsync(name, null, cancellationToken).ConfigureAwait(false);

        // An application's wrapper of a real node still returns real groups. Only a fake has no context.
        NodeContext? context = (node as INodeParts)?.Context ?? (group as Group)?.Context;
        using OwnedWork owned = new(node.Id, context, group, keys, work, options);
        IDisposable? registration = null;
        IDisposable? handler = null;
        try
        {
            registration = context?.OwnedWork.Add(owned);
            handler = owned._peers?.Serve(owned.IsHeld);
            await owned.FollowViewAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            // The work stops first: once this node has left, the next owner no longer asks it.
            await owned.ReleaseAllAsync().ConfigureAwait(false);
            try
            {
                await group.DisposeAsync().ConfigureAwait(false);
            }
            finally
            {
                handler?.Dispose();
                registration?.Dispose();
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
    }

    public int CountWorking() => _keys.Count(static key => key.IsWorking);

    public Task StopAsync()
    {
        Background.Cancel(_stop);
        return _ended.Task;
    }

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
        _ended.TrySetResult();
    }

    private bool IsHeld(ulong hash) => _keysByHash[hash].Any(static key => key.IsHeld);

    /// <summary>Applies each view, until the work is to stop or the node has stopped.</summary>
    private async Task FollowViewAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        if (_minimum > 1 && _peers is not null)
        {
            CancellationToken stop = _stop.Token;
            ContactCheck check = new(_self, _group, _peers, _minimum);
            _ = Background.Run(() => check.RunAsync(OnContact, _time, stop));
        }

        try
        {
            await foreach (GroupViewChange change in _group.WatchAsync(either.Token).ConfigureAwait(false))
            {
                lock (_lock)
                {
                    Apply(_view = change.Current);
                }
            }
        }
        catch (OperationCanceledException) when (either.IsCancellationRequested)
        {
            // The caller throws with the application's token, if that was the cause.
        }
    }

    private void OnContact(int? inContact)
    {
        lock (_lock)
        {
            _inContact = inContact;
            if (_view is not null)
            {
                Apply(_view);
            }
        }
    }

    private void Apply(GroupView view)
    {
        int present = _inContact ?? view.Members.Count(static member => member.Status != MemberStatus.Suspect);
        int owned = 0;
        foreach (OwnedKey key in _keys)
        {
            Member? owner = OwnerHash.FindOwner(key.Hash, view.AsSpan());
            if (owner?.Id != _self)
            {
                if (key.Release() && owner is not null)
                {
                    _peers?.Check(owner);
                }
            }
            else if (present < _minimum)
            {
                key.Suspend();
            }
            else
            {
                key.Claim();
                owned++;
            }
        }

        _report.OnView(present, _minimum, owned, _keys.Length);
    }

    private async Task ReleaseAllAsync()
    {
        lock (_lock)
        {
            _view = null;
            foreach (OwnedKey key in _keys)
            {
                key.Release();
            }
        }

        await Task.WhenAll(_keys.Select(static key => key.Ended)).WaitAsync(OwnerTimes.Stopping, _time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
