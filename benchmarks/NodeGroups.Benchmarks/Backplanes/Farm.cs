using System.Diagnostics;
using System.Net.Sockets;
using NodeGroups.Benchmarks.Links;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Three server processes, and their clients in this process. Each starts with one client.</summary>
internal sealed class Farm : IDisposable
{
    public const int Size = 3;

    /// <summary>Few enough for the backlog of a listening socket.</summary>
    private const int ConnectsAtOnce = 60;

    private readonly List<ServerProcess> _servers = [];
    private readonly List<LoadClient> _clients = [];
    private readonly string? _redis;
    private readonly HostNetwork? _network;
    private readonly DelayedNetwork? _delays;
    private readonly CancellationToken _cancellation;
    private readonly string[] _options;

    /// <param name="redis">The address of Redis; null to use NodeGroups.</param>
    /// <param name="network">A host for each server, and one more for all clients; null to use loopback.</param>
    /// <param name="cancellationToken">Cancels all waiting.</param>
    /// <param name="delays">Delays the connections between the nodes, or to Redis; null for none.</param>
    /// <param name="options">Further options of <see cref="ServerCommand"/>.</param>
    public Farm(
        string? redis,
        HostNetwork? network,
        CancellationToken cancellationToken,
        DelayedNetwork? delays = null,
        params string[] options)
    {
        (_options, _delays) = (options, delays);
        (_redis, _network, _cancellation) = (redis, network, cancellationToken);
        try
        {
            for (int place = 0; place < Size; place++)
            {
                Start(place);
            }
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public IReadOnlyList<ServerProcess> Servers => _servers;

    public IReadOnlyList<LoadClient> Clients => _clients;

    /// <summary>Connects more clients, to each server in turn.</summary>
    public void AddClients(int count)
    {
        foreach (int[] numbers in Enumerable.Range(_clients.Count, count).Chunk(ConnectsAtOnce))
        {
            LoadClient[] batch = [.. numbers.Select(number => CreateClient(_servers[number % Size]))];
            _clients.AddRange(batch);
            Task.WhenAll(batch.Select(static client => client.StartAsync())).Finish(_cancellation);
        }
    }

    /// <summary>Starts a server and a client in the place of a server that has ended.</summary>
    /// <returns>The old server, which the caller disposes.</returns>
    public ServerProcess Replace(int place)
    {
        Start(place);
        ServerProcess old = _servers[place + 1];
        _servers.RemoveAt(place + 1);
        _clients[place + 1].Dispose();
        _clients.RemoveAt(place + 1);
        return old;
    }

    public void Dispose()
    {
        // The servers go first, because a client would wait for the goodbye of a frozen one.
        _servers.ForEach(static server => server.Dispose());
        _clients.ForEach(static client => client.Dispose());
    }

    private void Start(int place)
    {
        string[] backplane = _redis is not null ? ["--redis", _delays?.Reach(_redis) ?? _redis]
            : _servers is [{ NodeAddress.Length: > 0 }, ..] ? ["--seed", _servers[place == 0 ? 1 : 0].NodeAddress]
            : [];
        string host = _network is null ? "127.0.0.1" : HostNetwork.AddressOf(place);
        ProcessStartInfo start = SelfStart.Create(["server", "--host", host, .. backplane, .. _options]);
        _network?.Place(start, place);
        _delays?.Place(start);
        _servers.Insert(place, new ServerProcess(start, _cancellation));
        _clients.Insert(place, CreateClient(_servers[place]));
        _clients[place].StartAsync().Finish(_cancellation);
    }

    private LoadClient CreateClient(ServerProcess server)
    {
        Socket socket = _network?.OpenSocket(Size, SocketType.Stream)
            ?? new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        return new LoadClient(server.Url, socket);
    }
}
