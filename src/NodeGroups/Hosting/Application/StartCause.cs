namespace NodeGroups;

/// <summary>What starts a container's node: the host, or else the first operation that cannot wait for it.</summary>
internal enum StartCause
{
    /// <summary>A hub's send or the like. The application may still migrate its data, so the node serves none of its
    /// handlers and writes no ready file.</summary>
    Send,

    /// <summary>The first use of the distributed cache.</summary>
    Cache,

    /// <summary>The host starts.</summary>
    Host,

    /// <summary>The application calls <c>StartNodeAsync</c>. Only this start does not wait for a port or data folder in
    /// use.</summary>
    Call,
}
