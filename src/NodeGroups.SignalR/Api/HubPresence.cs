namespace NodeGroups.SignalR;

/// <summary>The connections to a hub, as reported by the instances.</summary>
/// <param name="Connections">The connections.</param>
/// <param name="Unanswered">The instances whose connections are unknown. These are the instances that did not respond
/// in time, and the instances that failed within the last minute, because they may still be running behind a
/// partition.</param>
public sealed record HubPresence(IReadOnlyList<PresentConnection> Connections, IReadOnlyList<Member> Unanswered)
{
    /// <summary>Gets whether all instances responded.</summary>
    public bool IsComplete => Unanswered.Count == 0;

    /// <summary>Gets the distinct IDs of the users that have a connection, in ordinal order.</summary>
    public IReadOnlyList<string> UserIds =>
    [
        .. Connections.Select(static connection => connection.UserId).OfType<string>().Distinct()
            .Order(StringComparer.Ordinal),
    ];
}

/// <summary>A client's connection to one of the instances.</summary>
/// <param name="ConnectionId">The connection ID.</param>
/// <param name="UserId">The ID of the connection's user, or null if there is no user.</param>
/// <param name="Server">The node of the instance to which the client is connected.</param>
public sealed record PresentConnection(string ConnectionId, string? UserId, Member Server);
