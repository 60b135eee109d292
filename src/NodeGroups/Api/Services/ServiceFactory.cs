namespace NodeGroups;

/// <summary>Sets up a service for one group on one node.</summary>
/// <param name="context">The node, the group and the configuration. Use it to register handlers and cleanup
/// callbacks.</param>
/// <param name="cancellationToken">Cancelled after a minute, if the group changes the service again, or if the node
/// leaves the group or shuts down.</param>
/// <returns>A task. The service is active when it completes.</returns>
/// <remarks>
/// <para>If the factory throws, everything that it registered is removed, and this member reports the error. The
/// factory is retried after one second, and the delay doubles with each failure, up to five minutes.</para>
/// <para>The factory can change other services and wait for them. A change that would have to wait for this factory
/// fails with <see cref="Protocol.CallResult.Refused"/> and is applied after the factory has returned.</para>
/// </remarks>
public delegate ValueTask ServiceFactory(ServiceContext context, CancellationToken cancellationToken);
