namespace NodeGroups;

/// <summary>
/// What triggered the startup of an application's node: the host, or an operation that needs the node earlier.
/// </summary>
internal enum StartCause
{
    /// <summary>
    /// A SignalR send or a similar operation. The application may still be migrating its data, so the node runs none of
    /// its handlers and writes no ready file.
    /// </summary>
    Send,

    /// <summary>The first use of the distributed cache.</summary>
    Cache,

    /// <summary>The host starts.</summary>
    Host,

    /// <summary>The application calls <c>StartNodeAsync</c>. Only this start does not wait for a port or data folder in
    /// use.</summary>
    Call,
}
