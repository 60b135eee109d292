namespace NodeGroups.Transport;

/// <summary>The next step of a connection's writer.</summary>
internal enum WriteStep
{
    /// <summary>Nothing is queued, so the writer stops.</summary>
    Idle = 0,

    /// <summary>Write a chunk of frames.</summary>
    Chunk = 1,

    /// <summary>Write the close marker and close this direction.</summary>
    CloseMarker = 2,
}
