using System.Runtime.InteropServices;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Holds back most announcements of a fast stream. Bounded.</summary>
/// <remarks>
/// The numbers of an origin have no gaps. So a member that receives or requests one rumor learns of the missing ones
/// before it, and an announcement of every 32nd rumor will do. What is the latest when the round comes is announced
/// then, as nothing may follow it.
/// </remarks>
internal sealed class HeldAnnouncements
{
    /// <summary>A gap is seen if it is not much longer.</summary>
    public const ulong Every = 32;

    private const int Limit = 1024;
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);
    private readonly Dictionary<NodeId, RumorHeader> _latest = [];

    /// <summary>Counts consecutive rumors up to the last one whose announcement is not held back; all if there is
    /// none. So a run is announced once.</summary>
    public static int CountUntilAnnouncement(in RumorId first, int count)
    {
        int held = (int)((first.Sequence + (ulong)count - 1) % Every);
        return held < count ? count - held : count;
    }

    /// <summary>Holds the announcement of a rumor back if others of its origin make it superfluous.</summary>
    /// <returns>False if it must be sent now.</returns>
    public bool TryHold(in RumorHeader rumor, IGossipContext context)
    {
        if (rumor.Id.Sequence % Every == 0 || _latest.Count >= Limit)
        {
            return false;
        }

        if (_latest.Count == 0)
        {
            context.ScheduleRound(s_pause);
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
