using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The bytes a second that a group has lately confirmed to this node.</summary>
/// <remarks>A <see cref="SendWindow"/> that is new, or has grown with light rumors, says nothing about the link. Filled
/// with heavy ones, it could queue for so long that all members seem silent, and nothing would hold the publisher any
/// more.</remarks>
internal sealed class ProvenRate(GroupPeers peers)
{
    /// <summary>The upload that is assumed without proof: 1 Mbit/s.</summary>
    private const double SlowLink = 125_000;

    /// <summary>The copies of a heavy rumor that its origin sends by default.</summary>
    private const int MostCopies = RouteChoice.BroadcastMembers - 1;

    private double _rate;
    private MonotonicTime _confirmedAt = MonotonicTime.Zero;

    private double Rate => double.MaxNative(_rate, SlowLink / Math.Clamp(peers.Members.PeerCount, 1, MostCopies));

    /// <summary>Returns the bytes that pass within a time.</summary>
    public double BytesIn(TimeSpan time) => Rate * time.TotalSeconds;

    /// <summary>Returns by when some bytes have passed.</summary>
    public MonotonicTime EndOf(Backlog backlog) => backlog.Since + TimeSpan.FromSeconds(backlog.Bytes / Rate);

    /// <summary>Describes the bytes that are unconfirmed now.</summary>
    /// <param name="bytes">Their number.</param>
    /// <param name="published">When the first of them was published.</param>
    public Backlog Describe(long bytes, MonotonicTime published) => new(bytes, MonotonicTime.Max(published, _confirmedAt));

    /// <summary>Records that half of the members have confirmed some bytes.</summary>
    public void OnConfirmed(Backlog backlog, MonotonicTime now)
    {
        _rate = backlog.Bytes / Math.Max((now - backlog.Since).TotalSeconds, 1e-6);
        _confirmedAt = now;
    }

    /// <summary>Unconfirmed bytes, and since when they have had the link.</summary>
    public readonly record struct Backlog(long Bytes, MonotonicTime Since);
}
