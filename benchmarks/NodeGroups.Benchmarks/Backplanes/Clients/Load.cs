using System.Diagnostics;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Numbered messages from one server, and what the clients have received of them.</summary>
internal sealed class Load
{
    private static int s_lastId;

    private readonly int _id = ++s_lastId;
    private readonly ServerProcess _server;
    private long _allowed;

    /// <param name="server">The server that sends.</param>
    /// <param name="clients">The clients that must get every message.</param>
    /// <param name="senders">The number of tasks that send, each of which awaits its sends.</param>
    /// <param name="alternates">Whether to send in turn to all, to the group and to the connections, instead of only
    /// to the group.</param>
    public Load(ServerProcess server, IReadOnlyList<LoadClient> clients, int senders = 1, bool alternates = false)
    {
        _server = server;
        Receptions = [.. clients.Select(client => client.Expect(_id))];
        server.StartLoad(_id, senders, alternates ? clients.Select(static client => client.ConnectionId) : []);
    }

    /// <summary>Gets what each client has received, in the order of the clients.</summary>
    public IReadOnlyList<Reception> Receptions { get; }

    /// <summary>Gets how many messages the server may send in all.</summary>
    public long Allowed => Volatile.Read(ref _allowed);

    /// <summary>Returns the number of messages at the client that has the fewest.</summary>
    public long CountReceived() => Receptions.Min(static reception => reception.Count);

    /// <summary>Lets the server send until it has sent a number of messages in all.</summary>
    public void AllowUpTo(long total)
    {
        if (total > _allowed)
        {
            _server.Allow(_id, total - _allowed);
            Volatile.Write(ref _allowed, total);
        }
    }

    /// <returns>The number of messages sent.</returns>
    public int Stop() => _server.StopLoad(_id);

    /// <summary>Sends as fast as the window allows, and waits until all clients have everything.</summary>
    /// <param name="window">The most messages that are sent and have not reached all clients.</param>
    /// <param name="time">How long to send.</param>
    /// <param name="cancellationToken">Cancels the waiting.</param>
    /// <returns>The number of messages, which is at least 1.</returns>
    /// <exception cref="TimeoutException">A client misses a message.</exception>
    public int Flood(int window, TimeSpan time, CancellationToken cancellationToken)
    {
        long start = Stopwatch.GetTimestamp();
        do
        {
            AllowUpTo(CountReceived() + window);
            Waiting.For(TimeSpan.FromMilliseconds(10), cancellationToken);
        }
        while (Stopwatch.GetElapsedTime(start) < time);

        Waiting.Reach(CountReceived, 1, cancellationToken);
        int sent = Stop();
        Waiting.Reach(CountReceived, sent, cancellationToken);
        return sent;
    }
}
