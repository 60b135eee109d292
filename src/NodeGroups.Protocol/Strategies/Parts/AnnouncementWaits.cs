namespace NodeGroups.Gossip;

/// <summary>The timeouts with which a tree strategy requests rumors that peers have announced by ID but that have not
/// arrived.</summary>
/// <param name="Arrival">The minimum wait for a payload, counted from when it should arrive.</param>
/// <param name="Reply">The minimum wait for the reply to a request.</param>
/// <param name="Jitter">The maximum random share that is added to a wait. It keeps the nodes that miss a rumor from all
/// requesting it at once, so that the first node can repair the route for the others.</param>
/// <param name="Minimum">The shortest wait, whatever the latency.</param>
/// <param name="Maximum">The longest wait, whatever was learned.</param>
internal readonly record struct AnnouncementWaits(
    LatencyMultiple Arrival, LatencyMultiple Reply, double Jitter, TimeSpan Minimum, TimeSpan Maximum);
