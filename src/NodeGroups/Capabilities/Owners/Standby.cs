using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Owners;

/// <summary>Lets a node wait outside the group of its work, so that it takes no key from a member that can do the
/// work. Each wait ends as soon as the group has too few members.</summary>
/// <remarks>The hash alone chooses among the members, also on nodes of 0.1.1443. So being a member has to mean being
/// able to work.</remarks>
/// <param name="context">The node.</param>
/// <param name="group">The group.</param>
/// <param name="peers">Its members.</param>
/// <param name="keys">The hashes of all keys.</param>
/// <param name="minimum">The members that the work needs.</param>
internal sealed class Standby(NodeContext context, IGroup group, OwnerPeers peers, ulong[] keys, int minimum)
{
    /// <summary>How many times longer than one of its failed runs a node stays out, so that a job which fails only
    /// after hours spends most of its time elsewhere.</summary>
    private const int RunsPerAbsence = 10;

    /// <summary>How many times longer a node stays out if there is only one key. Its return then relieves no member,
    /// and interrupts the work.</summary>
    private const int SingleKeyFactor = 120;

    private static readonly TimeSpan s_queryInterval = TimeSpan.FromSeconds(30);

    private readonly TimeProvider _time = context.Options.TimeProvider;
    private TimeSpan _absence;
    private long? _returned;

    /// <summary>Returns whether this node can leave: enough others answer, and the application has not joined the
    /// group, too.</summary>
    public bool MayLeave(GroupView view) => context.Groups.Find(group.Name) is { JoinHandles: 1 }
        && view.Members.Count(member => member.Id != context.Id && member.Status == MemberStatus.Alive) >= minimum;

    /// <summary>Waits for the owner's <see cref="Probation"/>.</summary>
    public Task WaitAsNewNodeAsync(CancellationToken cancellationToken) =>
        WaitAsync(TimeSpan.Zero, longest: null, cancellationToken);

    /// <summary>Waits after this node has left with failing work.</summary>
    /// <param name="run">How long the work ran before it failed.</param>
    /// <param name="cancellationToken">Cancels waiting.</param>
    public async Task WaitAfterFailuresAsync(TimeSpan run, CancellationToken cancellationToken)
    {
        _absence = _returned is { } since && _time.GetElapsedTime(since) < OwnerTimes.Stable + run
            ? TimeSpan.Min(2 * _absence, OwnerTimes.LongestAbsence)
            : OwnerTimes.FirstAbsence;
        TimeSpan longest = TimeSpan.Max(keys.Length == 1 ? SingleKeyFactor * _absence : _absence, RunsPerAbsence * run);
        await WaitAsync(_absence, longest, cancellationToken).ConfigureAwait(false);
        _returned = _time.GetTimestamp();
    }

    /// <param name="shortest">The time from which this node joins if that disturbs no work.</param>
    /// <param name="longest">The time at which it joins anyway; null for the owner's probation.</param>
    /// <param name="cancellationToken">Cancels waiting.</param>
    private async Task WaitAsync(TimeSpan shortest, TimeSpan? longest, CancellationToken cancellationToken)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task needed = WaitUntilNeededAsync(over.Token);
        await Task.WhenAny(needed, WaitUntilDueAsync(shortest, longest, over.Token)).ConfigureAwait(false);
        await over.CancelAsync().ConfigureAwait(false);
        await needed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Waits until the work cannot run without this node. A member that is suspected can still work alone,
    /// but others do not count it.</summary>
    private async Task WaitUntilNeededAsync(CancellationToken cancellationToken) => await group.WaitForViewAsync(
        view => view.Contains(context.Id)
            || view.Members.Count(member => minimum == 1 || member.Status == MemberStatus.Alive) < minimum,
        cancellationToken).ConfigureAwait(false);

    private async Task WaitUntilDueAsync(TimeSpan shortest, TimeSpan? longest, CancellationToken cancellationToken)
    {
        long started = _time.GetTimestamp();
        await Task.Delay(shortest, _time, cancellationToken).ConfigureAwait(false);
        TimeSpan probation = OwnerTimes.FirstProbation;
        while (FindDisplaced(group.View) is { } owner)
        {
            probation = await peers.FindProbationAsync(owner).ConfigureAwait(false) ?? probation;
            TimeSpan left = (longest ?? probation) - _time.GetElapsedTime(started);
            if (probation == TimeSpan.Zero || left < TimeSpan.FromMilliseconds(1))
            {
                return;
            }

            await Task.Delay(TimeSpan.Min(left, s_queryInterval), _time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Finds a member from which this node would take a key.</summary>
    private Member? FindDisplaced(GroupView view)
    {
        foreach (ulong key in keys)
        {
            if (OwnerHash.FindOwner(key, view.AsSpan()) is { } owner
                && OwnerHash.Weigh(key, context.Address) >= OwnerHash.Weigh(key, owner.Address))
            {
                return owner;
            }
        }

        return null;
    }
}
