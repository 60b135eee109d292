namespace NodeGroups.Transport;

/// <summary>The reason for a dial, which decides about its slots.</summary>
internal enum DialKind
{
    /// <summary>Only frames of membership wait for it: probes and updates.</summary>
    Background,

    /// <summary>The last dial to the same address failed.</summary>
    Retried,

    /// <summary>A frame of the application waits for it: a call or a rumor.</summary>
    Wanted,
}
