using NodeGroups.Channels;

namespace NodeGroups.SignalR;

/// <summary>
/// Implements <see cref="IHubPresence{THub}"/>: collects the connections of a hub, user or group from all servers, and
/// answers such queries from other servers. Thread-safe.
/// </summary>
internal sealed class PresenceSearch(
    ConnectionTable connections, HubChannel channel, ServerList serverList, ServerRequests requests)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);

    public async Task<HubPresence> FindAsync(RouteKey key, CancellationToken cancellationToken)
    {
        INodeChannel open = await channel.GetAsync(cancellationToken).ConfigureAwait(false);
        IReadOnlyList<Member> servers = serverList.In(open);
        Answer?[] answers = await Task.WhenAll(servers.Select(server => !channel.HasFailed(server)
            ? requests.RequestAsync(server, new PresenceQuery(key), s_timeout, cancellationToken)
            : Task.FromResult<Answer?>(null))).ConfigureAwait(false);

        INode node = channel.Node;
        Member self = node.All.View.Find(node.Id) ?? throw new ObjectDisposedException(nameof(INode));
        List<PresentConnection> found = [.. Describe(List(key), self)];
        List<Member> unanswered = [];
        HashSet<NodeId> remaining = [.. serverList.In(open).Select(static server => server.Id)];
        foreach ((Member server, Answer? answer) in servers.Zip(answers))
        {
            if (answer is { Error: null })
            {
                found.AddRange(Describe(answer.Connections, server));
            }
            else if (remaining.Contains(server.Id))
            {
                // A server that has left meanwhile is omitted, because its connections have ended.
                unanswered.Add(server);
            }
        }

        return new HubPresence(found, unanswered);
    }

    public void Serve(Member requester, long requestId, PresenceQuery query)
    {
        Answer answer = new(requestId, IsFound: true);
        try
        {
            channel.Post(requester, answer with { Connections = List(query.Key) });
        }
        catch (ArgumentException)
        {
            channel.Post(requester, answer with { Error = "The list of connections is too long for a message." });
        }
    }

    private static IEnumerable<PresentConnection> Describe(
        (string ConnectionId, string UserId)[] listed, Member server) => listed.Select(one =>
            new PresentConnection(one.ConnectionId, one.UserId.Length > 0 ? one.UserId : null, server));

    private (string ConnectionId, string UserId)[] List(RouteKey key) =>
        Array.ConvertAll(connections.Find(key), static connection => (connection.Id, connection.UserId));
}
