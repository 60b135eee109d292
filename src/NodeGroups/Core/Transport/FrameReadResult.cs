namespace NodeGroups.Transport;

/// <summary>The result of a read of <see cref="FrameReader"/>.</summary>
internal enum FrameReadResult
{
    /// <summary>One or more whole frames.</summary>
    Frames = 0,

    /// <summary>The close marker: the other side sends nothing more.</summary>
    CloseMarker = 1,

    /// <summary>The stream ended between two frames.</summary>
    End = 2,

    /// <summary>The stream ended inside a frame.</summary>
    Truncated = 3,

    /// <summary>A frame has an invalid length prefix.</summary>
    BadLength = 4,
}
