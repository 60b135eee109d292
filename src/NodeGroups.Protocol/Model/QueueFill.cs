namespace NodeGroups.Protocol;

/// <summary>How much waits for one peer in this node's own queue, whichever group or capability has sent it.</summary>
/// <param name="OfShort">The part of what keeps the link busy. With more, everything only waits longer.</param>
/// <param name="OfSafe">The part of what is sure to fit, and to arrive while members still keep it.</param>
/// <param name="IsSteady">Whether it is seen to drain at its usual pace, and has not merely had too little time to
/// stand still.</param>
/// <param name="IsThin">Whether each chunk has to wait noticeably for the link.</param>
internal readonly record struct QueueFill(double OfShort, double OfSafe, bool IsSteady = false, bool IsThin = false)
{
    /// <summary>Gets for how long nothing has left it.</summary>
    public TimeSpan Pause { get; init; }

    /// <summary>Gets a value indicating whether that is longer than its link explains.</summary>
    public bool StandsStill { get; init; }
}
