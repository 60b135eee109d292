namespace NodeGroups.SignalR;

/// <summary>The connections that the servers have reported.</summary>
/// <param name="Connections">The connections.</param>
/// <param name="Unanswered">The servers whose connections are not known: those that did not answer in time, and those
/// that have failed in the last minute, because they may only be cut off.</param>
public sealed record HubPresence(IReadOnlyList<PresentConnection> Connections, IReadOnlyList<Member> Unanswered)
{
    /// <summary>Gets whether all servers have answered.</summary>
    public bool IsComplete => Unanswered.Count == 0;

    /// <summary>Gets the users that have a connection, each once, in ordinal order.</summary>
    public IReadOnlyList<string> UserIds =>
    [
        .. Connections.Select(static connection => connection.UserId).OfType<string>().Distinct()
            .Order(StringComparer.Ordinal),
    ];
}

/// <summary>A client's connection to one of the servers.</summary>
/// <param name="ConnectionId">The connection's id.</param>
/// <param name="UserId">Its user; null for none.</param>
/// <param name="Server">The node of its server.</param>
public sealed record PresentConnection(string ConnectionId, string? UserId, Member Server);
