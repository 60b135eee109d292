namespace NodeGroups.Gossip;

/// <summary>The result of recording a rumor's sequence number with <see cref="OriginWindow.Record"/>.</summary>
internal enum WindowResult
{
    /// <summary>The sequence is new.</summary>
    New,

    /// <summary>The sequence was known already, or lost.</summary>
    Known,

    /// <summary>The sequence was refused because it is too far above the window.</summary>
    TooFar,
}
