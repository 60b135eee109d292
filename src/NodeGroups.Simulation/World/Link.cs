namespace NodeGroups.Simulation;

/// <summary>The state of one direction of the simulated network between two nodes: its faults and latency.</summary>
internal sealed class Link
{
    /// <summary>Gets or sets a value indicating whether frames are lost silently.</summary>
    public bool IsCut { get; set; }

    /// <summary>Gets or sets a value indicating whether frames wait until the link is released.</summary>
    public bool IsHeld { get; set; }

    /// <summary>Gets or sets the link's own latency; null for the network's.</summary>
    public Latency? Latency { get; set; }

    /// <summary>Gets or sets the arrival time of the latest frame that was not reordered.</summary>
    public long LastArrival { get; set; }

    /// <summary>Gets the waiting frames.</summary>
    public List<FrameInFlight> Held { get; } = [];
}
