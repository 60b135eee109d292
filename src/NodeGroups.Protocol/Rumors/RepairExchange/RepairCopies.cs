using System.Runtime.InteropServices;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Limits how often this node sends the same rumor in reply to repair requests. It applies to rumors of the
/// strategy Auto that exceed 8 KiB, or that belong to a stream which saturates its origin's link.</summary>
/// <remarks>
/// All members behind a slow or stopped forwarder miss the same rumors, and repeat their requests while the replies are
/// queued. A copy for each request would block the link for seconds. So each second, a member gets a rumor at most
/// once, and repair sends it to at most two members. The others fetch it from those members.
/// </remarks>
internal sealed class RepairCopies
{
    private const int CopiesPerPeriod = 2;
    private static readonly TimeSpan s_period = TimeSpan.FromSeconds(1);

    private Dictionary<(NodeId Origin, ulong Sequence), List<NodeId>?>? _receivers;
    private MonotonicTime _periodEnd;

    /// <summary>Counts a copy for a member that also requests it from others, unless enough have been sent.</summary>
    public bool TryReplyToPull(in RunPart rumor, NodeId member, MonotonicTime now) => TryAdd(rumor, member, CopiesPerPeriod, now);

    /// <summary>Counts a copy for a member that relies on this node's announcement, unless it has just got
    /// one.</summary>
    public bool TryReplyToStrategy(in RunPart rumor, NodeId member, MonotonicTime now) =>
        TryAdd(rumor, member, int.MaxValue, now);

    /// <summary>Forgets the copies if their period is over.</summary>
    public void Expire(MonotonicTime now)
    {
        if (now >= _periodEnd)
        {
            _receivers = null;
        }
    }

    private static bool IsLimited(in RunPart rumor) =>
        RumorRoute.TryRead(rumor.Run.Route, out RumorRoute route)
        && (route.IsSliced || rumor.Bytes > RouteChoice.CheaperThanDialBytes);

    private bool TryAdd(in RunPart rumor, NodeId member, int limit, MonotonicTime now)
    {
        if (!IsLimited(rumor))
        {
            return true;
        }

        Expire(now);
        if (_receivers is null)
        {
            _receivers = [];
            _periodEnd = now + s_period;
        }

        List<NodeId> receivers =
            CollectionsMarshal.GetValueRefOrAddDefault(_receivers, (rumor.Run.Origin.Origin, rumor.Sequence), out _) ??= [];
        if (receivers.Count >= limit || receivers.Contains(member))
        {
            return false;
        }

        receivers.Add(member);
        return true;
    }
}
