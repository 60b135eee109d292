namespace NodeGroups.Transport;

/// <summary>The kind of a handshake message.</summary>
internal enum HandshakeKind : byte
{
    None = 0,

    /// <summary>The identity of the dialler.</summary>
    Hello = 1,

    /// <summary>The identity of the listener. Frames may follow.</summary>
    Accept = 2,

    /// <summary>The refusal of the listener, with its reason.</summary>
    Reject = 3,
}
