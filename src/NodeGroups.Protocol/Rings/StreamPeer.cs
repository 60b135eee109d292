using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>What this node knows of a member for fast streams.</summary>
internal struct StreamPeer
{
    /// <summary>Whether it has shown that it knows runs, receipts and blocks. Version 0.1 does not.</summary>
    public bool KnowsStreams;

    /// <summary>Whether it has sent floors. Then it knows receipts, too, even if it has not been queried yet.</summary>
    public bool HasSentFloors;

    /// <summary>How often it was asked whether it knows them.</summary>
    public byte Queries;

    /// <summary>When it may be asked again.</summary>
    public MonotonicTime NextQuery;

    /// <summary>Its latest place in the outbox, which may belong to another member by now.</summary>
    public int OutboxPlace;

    /// <summary>The number up to which it needs no rumor of this node; null before this node's stream.</summary>
    public ulong? Confirmed;

    /// <summary>Whether it has ever sent a receipt.</summary>
    public bool HasAnswered;

    /// <summary>The highest number in its receipts. <see cref="Confirmed"/> is higher if rumors were displaced.</summary>
    public ulong Reached;

    /// <summary>About how many bytes it was asked to confirm, and has not.</summary>
    public long OwedBytes;

    /// <summary>When its confirmed number last rose, or it started to owe a receipt.</summary>
    public MonotonicTime AdvancedAt;

    /// <summary>The number of checks at which its receipt was overdue, since its last one. It starts below zero
    /// for a member that lags.</summary>
    public int SilentChecks;

    /// <summary>The value of <see cref="SilentChecks"/> when anything else of it last arrived; at least 0.</summary>
    public int HeardAtCheck;

    /// <summary>When its last silence ended.</summary>
    public MonotonicTime KeepsUpSince;

    /// <summary>Whether it was silent when it would have held this node, and has not kept up since.</summary>
    public bool IsLeftBehind;

    /// <summary>The number of checks since it last had confirmed as much as half of the members.</summary>
    public int TrailingChecks;

    /// <summary>Until when this node's stream treats it as slow.</summary>
    public MonotonicTime SlowUntil;

    /// <summary>Until when its first receipt leaves it behind, as it has just returned.</summary>
    public MonotonicTime ReturningUntil;

    /// <summary>Whether it has neither fetched nor confirmed a large payload for seconds, as if it were frozen or of 0.1.1067
    /// or older. Large payloads do not wait for it until it confirms one.</summary>
    public bool OwesPayloadReceipt;

    /// <summary>Gets a value indicating whether publications wait for its receipts.</summary>
    public readonly bool IsAwaited => !IsLeftBehind && Confirmed is not null;
}
