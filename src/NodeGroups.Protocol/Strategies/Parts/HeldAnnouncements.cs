using System.Runtime.InteropServices;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Suppresses most announcements (messages with only a rumor's ID) in a fast stream of rumors, for a bounded
/// number of origins.</summary>
/// <remarks>
/// Announcing every rumor of a fast stream is expensive. Sequence numbers have no gaps, so a member that receives or
/// requests one rumor also learns which earlier rumors it lacks. It is therefore enough to announce every 32nd rumor.
/// The latest rumor is announced in the next round, because the stream may have ended with it.
/// </remarks>
internal sealed class HeldAnnouncements
{
    /// <summary>
    /// The distance between announced rumors. A member detects a gap only if the gap is not much longer.
    /// </summary>
    public const ulong Every = 32;

    private const int Limit = 1024;
    private static readonly TimeSpan s_holdDelay = TimeSpan.FromMilliseconds(20);
    private readonly Dictionary<NodeId, RumorHeader> _latest = [];

    /// <summary>
    /// Counts consecutive rumors up to the last rumor that must be announced, so that a run is announced only once.
    /// Counts all if none must be announced.
    /// </summary>
    public static int CountUntilAnnouncement(in RumorId first, int count)
    {
        int held = (int)((first.Sequence + (ulong)count - 1) % Every);
        return held < count ? count - held : count;
    }

    /// <summary>
    /// Holds back a rumor's announcement if the announcements of other rumors of its origin make it superfluous.
    /// </summary>
    /// <returns>False if the announcement must be sent immediately.</returns>
    public bool TryHold(in RumorHeader rumor, IGossipContext context)
    {
        if (rumor.Id.Sequence % Every == 0 || _latest.Count >= Limit)
        {
            return false;
        }

        if (_latest.Count == 0)
        {
            context.ScheduleRound(s_holdDelay);
        }

        ref RumorHeader latest = ref CollectionsMarshal.GetValueRefOrAddDefault(_latest, rumor.Id.Origin, out _);
        latest = latest.Id.Sequence > rumor.Id.Sequence ? latest : rumor;
        return true;
    }

    /// <summary>Takes the rumors to announce in this round.</summary>
    public RumorHeader[] TakeAll()
    {
        RumorHeader[] all = [.. _latest.Values];
        _latest.Clear();
        return all;
    }
}
