using NodeGroups.Protocol;

namespace NodeGroups.Testing;

/// <summary>
/// The simulated network of a test cluster, with its endpoints, latency, loss and partitions. Thread-safe.
/// </summary>
/// <param name="clock">The cluster's clock.</param>
/// <param name="random">Decides delays and losses.</param>
/// <param name="transcript">Adds the sent frames to the run's hash.</param>
internal sealed class TestNetwork(TimeProvider clock, DeterministicRandom random, Transcript transcript)
{
    private const int Port = 7400;

    /// <summary>
    /// The time after which the operating system closes an unresponsive connection, as <c>TcpOptions</c> sets it.
    /// </summary>
    private static readonly TimeSpan s_connectionTimeout = TimeSpan.FromSeconds(30);

    private readonly List<Endpoint> _endpoints = [];
    private readonly Dictionary<NodeAddress, Endpoint> _byAddress = [];
    private readonly List<Wire> _blocked = [];
    private readonly Dictionary<(string First, string Second), TestZoneLink> _zoneLinks = [];

    /// <summary>Gets the one lock of all endpoints, transports and connections.</summary>
    public Lock Lock { get; } = new();

    public TimeProvider Clock => clock;

    public Transcript Transcript => transcript;

    public double Loss { get; set; }

    public TimeSpan Latency { get; set; } = TimeSpan.FromMicroseconds(500);

    public bool CutsEndConnections { get; set; }

    public TimeSpan Now => clock.GetElapsedTime(0);

    /// <summary>Adds an endpoint at an address, or at one that no endpoint has had.</summary>
    public Endpoint AddEndpoint(NodeAddress? address, string? zone)
    {
        lock (Lock)
        {
            Endpoint endpoint = new(address ?? FindUnusedAddress(), zone, new Uplink(this));
            _endpoints.Add(endpoint);
            _byAddress.TryAdd(endpoint.Address, endpoint);
            return endpoint;
        }
    }

    /// <summary>Makes an endpoint reachable at its address when its process starts.</summary>
    public void Activate(Endpoint endpoint) => Open(() =>
    {
        // What still waits for a crashed machine at this address now gets a reset.
        _byAddress[endpoint.Address].IsSilent = false;
        _byAddress[endpoint.Address] = endpoint;
        endpoint.IsSilent = false;
    });

    public void Cut(Endpoint from, Endpoint to)
    {
        lock (Lock)
        {
            TimeSpan started = Now;
            if (from.Cuts.TryAdd(to, started) && CutsEndConnections)
            {
                _ = EndConnectionAsync(from, to, started);
            }
        }
    }

    public void Heal(Endpoint one, Endpoint other) => Open(() =>
    {
        one.Cuts.Remove(other);
        other.Cuts.Remove(one);
    });

    public void HealAll() => Open(() =>
    {
        foreach (Endpoint endpoint in _endpoints)
        {
            endpoint.Cuts.Clear();
        }
    });

    public void SetSilent(Endpoint endpoint, bool isSilent) => Open(() => endpoint.IsSilent = isSilent);

    /// <summary>Returns the endpoint at an address. The caller holds the lock.</summary>
    public Endpoint? Find(NodeAddress address) => _byAddress.GetValueOrDefault(address);

    /// <summary>Returns the link between two zones; null within a zone, and for a host without one.</summary>
    public TestZoneLink? FindLink(string? one, string? other)
    {
        if (one is null || other is null || one == other)
        {
            return null;
        }

        (string First, string Second) zones = string.CompareOrdinal(one, other) < 0 ? (one, other) : (other, one);
        lock (Lock)
        {
            if (!_zoneLinks.TryGetValue(zones, out TestZoneLink? link))
            {
                _zoneLinks.Add(zones, link = new TestZoneLink(this, zones.First, zones.Second));
            }

            return link;
        }
    }

    /// <summary>Draws whether a frame is lost. The caller holds the lock.</summary>
    public bool DrawLoss() => Loss > 0 && random.NextDouble() < Loss;

    /// <summary>
    /// Draws a one-way latency. It varies by a quarter, so that each seed tries another order of events. The caller
    /// holds the lock.
    /// </summary>
    public TimeSpan DrawLatency() => Latency * (0.75 + (random.NextDouble() / 2));

    /// <summary>Keeps a wire that cannot deliver until a route opens. The caller holds the lock.</summary>
    public void Block(Wire wire) => _blocked.Add(wire);

    /// <summary>Creates a timer that is not set yet, and runs its action under the lock.</summary>
    public ITimer CreateTimer(Action action)
    {
        // The timer serves all later frames, so it must not capture the first sender's execution context.
        using AsyncFlowControl flow = ExecutionContext.SuppressFlow();
        return clock.CreateTimer(
            _ =>
            {
                lock (Lock)
                {
                    action();
                }
            },
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);
    }

    private NodeAddress FindUnusedAddress()
    {
        for (int number = _endpoints.Count; ; number++)
        {
            NodeAddress address = new($"10.0.{number / 250}.{(number % 250) + 1}", Port);
            if (!_byAddress.ContainsKey(address))
            {
                return address;
            }
        }
    }

    /// <summary>
    /// Closes the connection across a lasting partition. A one-way partition is enough, because it also blocks the TCP
    /// acknowledgements of the other direction.
    /// </summary>
    private async Task EndConnectionAsync(Endpoint from, Endpoint to, TimeSpan started)
    {
        await Task.Delay(s_connectionTimeout, clock).ConfigureAwait(false);
        lock (Lock)
        {
            if (from.Cuts.TryGetValue(to, out TimeSpan latest) && latest == started)
            {
                from.Listener?.GetPeer(to.Address).TimeOut(to);
                to.Listener?.GetPeer(from.Address).TimeOut(from);
            }
        }
    }

    /// <summary>Makes a change that may open routes, and lets the wires try again.</summary>
    private void Open(Action change)
    {
        lock (Lock)
        {
            change();
            _blocked.RemoveAll(static wire => wire.TryResume());
        }
    }
}
