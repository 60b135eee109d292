namespace NodeGroups.Campaign;

/// <summary>What happens during the load of a <see cref="FlowCase"/>.</summary>
internal enum FlowIncident
{
    None,

    /// <summary>The link between the sites keeps a hundredth of its rate.</summary>
    LinkNarrows,

    /// <summary>The last host starts only now.</summary>
    HostJoins,

    /// <summary>The last host stops for good, without closing its connections.</summary>
    HostFreezes,

    /// <summary>The last host gets its frames 0.9 s late.</summary>
    HostLags,

    /// <summary>The last host stands still for 1.2 s in every 2.4.</summary>
    HostPauses,

    /// <summary>The last host keeps a small part of its upload.</summary>
    HostIsThrottled,

    /// <summary>The first host reaches no other for 3 s.</summary>
    PublisherIsCutOff,

    /// <summary>The first two hosts do not reach each other any more.</summary>
    LinkBreaks,

    /// <summary>The first host does not reach the second any more, but receives from it.</summary>
    LinkBreaksOutbound,

    /// <summary>The first host reaches the second, but receives nothing from it any more.</summary>
    LinkBreaksInbound,

    /// <summary>The last two hosts get their frames 0.9 s late.</summary>
    TwoHostsLag,

    /// <summary>The last hosts lose power.</summary>
    HostsCrash,

    /// <summary>The last hosts stand still for 15 s, as at a breakpoint.</summary>
    HostsFreeze,

    /// <summary>The thread pools of the last hosts starve for 30 s, so that they read 3 s late.</summary>
    HostsStarve,

    /// <summary>The same, but their delay first grows to 2 s within 10 s.</summary>
    HostsStarveGradually,

    /// <summary>The last hosts run only for moments, between pauses that grow to 3 s. So does a pool whose threads block.</summary>
    HostsStutter,

    /// <summary>The thread pool of the first host starves once, for a second.</summary>
    PublisherStalls,

    /// <summary>Every host stands still for up to 150 ms at random times, as on a busy machine.</summary>
    AllPause,

    /// <summary>The thread pools of the last hosts starve for good, so that they read a second late.</summary>
    HostsStayStarved,
}
