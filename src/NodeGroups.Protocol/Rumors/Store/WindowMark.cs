namespace NodeGroups.Gossip;

/// <summary>The result of recording a rumor's sequence number with <see cref="OriginWindow.Mark"/>.</summary>
internal enum WindowMark
{
    /// <summary>The sequence is new.</summary>
    New,

    /// <summary>The sequence was known already, or lost.</summary>
    Known,

    /// <summary>The sequence was refused because it is too far above the window.</summary>
    TooFar,
}
