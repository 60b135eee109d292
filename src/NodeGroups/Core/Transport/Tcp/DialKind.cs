namespace NodeGroups.Transport;

/// <summary>Classifies a dial (an outgoing connection attempt), to choose its concurrency limit in
/// <see cref="DialSlots"/>.</summary>
internal enum DialKind
{
    /// <summary>Only membership frames, such as probes and updates, wait for the dial.</summary>
    Background,

    /// <summary>The last dial to the same address failed.</summary>
    Retried,

    /// <summary>An application frame, such as a call or rumor, waits for the dial.</summary>
    Application,
}
