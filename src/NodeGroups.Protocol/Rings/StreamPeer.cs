using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>What this node knows of a member for fast streams.</summary>
internal struct StreamPeer
{
    /// <summary>Whether it has shown that it knows runs, receipts and blocks. Version 0.1 does not.</summary>
    public bool KnowsStreams;

    /// <summary>How often it was asked whether it knows them.</summary>
    public byte Queries;

    /// <summary>When it may be asked again.</summary>
    public MonotonicTime NextQuery;

    /// <summary>Its latest place in the outbox, which may belong to another member by now.</summary>
    public int OutboxPlace;

    /// <summary>The number up to which it needs no rumor of this node; null before this node's stream.</summary>
    public ulong? Confirmed;

    /// <summary>Whether it has kept this node waiting for too long, and has not caught up since.</summary>
    public bool IsLeftBehind;

    /// <summary>Gets a value indicating whether publications wait for its receipts.</summary>
    public readonly bool IsAwaited => KnowsStreams && !IsLeftBehind && Confirmed is not null;
}
