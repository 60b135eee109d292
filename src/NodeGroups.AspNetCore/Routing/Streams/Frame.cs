using NodeGroups.Runtime;

namespace NodeGroups.Routing;

/// <summary>The kinds of frames between a request's entry, which has the client's connection, and its holder, which
/// runs it. The numbers are part of the wire format.</summary>
internal enum FrameKind : byte
{
    /// <summary>Starts a stream, and carries the <see cref="RequestHead"/>.</summary>
    Open = 0,

    /// <summary>Bytes of a body or an upgraded connection. Without bytes, it flushes the response's headers.</summary>
    Data = 1,

    /// <summary>Lets the other side send more data on a stream.</summary>
    Credit = 2,

    /// <summary>Acknowledges a large data frame of any stream.</summary>
    Received = 3,

    /// <summary>Ends the data. From a holder, it can carry a <see cref="RequestOutcome"/>.</summary>
    End = 4,
    Abort = 5,

    /// <summary>Reports that frames were lost, so that no stream between the two instances can continue.</summary>
    AbortAll = 6,

    /// <summary>Announces that the sender is shutting down, and accepts no further streams.</summary>
    Closing = 7,
    ClosingSeen = 8,

    /// <summary>Requests a <see cref="Running"/> on a link that has streams, but is idle. It has the number of
    /// one of those streams.</summary>
    Query = 9,
    Running = 10,

    /// <summary>The request has not run, because it belongs to another instance.</summary>
    Refuse = 11,

    /// <summary>The request has not run, because the holder has no memory for its stream.</summary>
    Busy = 12,

    /// <summary>Requests the body, and carries its size limit.</summary>
    WantBody = 13,

    /// <summary>The entry's server has rejected the body. It carries the status code and the message.</summary>
    BadBody = 14,

    /// <summary>Carries the <see cref="ResponseHead"/>.</summary>
    Head = 15,

    /// <summary>Like <see cref="Head"/>, but the data that follows belongs to an upgraded connection.</summary>
    Upgrade = 16,

    /// <summary>Ends the response, while the request keeps running until <see cref="End"/>.</summary>
    Complete = 17,
}

/// <summary>A received frame of one stream. Only large data is in a pooled array, which can be longer.</summary>
internal readonly record struct Frame(FrameKind Kind, ArraySegment<byte> Data)
{
    public static Frame Copy(FrameKind kind, ReadOnlySpan<byte> data)
    {
        byte[] array = IsPooled(kind, data.Length) ? BufferPool.Shared.Rent(data.Length) : new byte[data.Length];
        data.CopyTo(array);
        return new Frame(kind, new ArraySegment<byte>(array, 0, data.Length));
    }

    /// <summary>Frees the data after its last use. A frame that is never read leaves its array to the garbage
    /// collector.</summary>
    public void Release()
    {
        if (IsPooled(Kind, Data.Count))
        {
            BufferPool.Shared.Return(Data.Array!);
        }
    }

    private static bool IsPooled(FrameKind kind, int bytes) =>
        kind == FrameKind.Data && bytes >= HopLink.LargeFrameBytes;
}
