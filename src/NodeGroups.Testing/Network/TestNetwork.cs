using NodeGroups.Protocol;

namespace NodeGroups.Testing;

/// <summary>The network of a test cluster: its endpoints, delays, losses and cuts. Thread-safe.</summary>
/// <param name="clock">The cluster's clock.</param>
/// <param name="random">Decides delays and losses.</param>
/// <param name="transcript">Receives all frames.</param>
internal sealed class TestNetwork(TimeProvider clock, DeterministicRandom random, Transcript transcript)
{
    private const int Port = 7400;

    private readonly Dictionary<NodeAddress, Endpoint> _endpoints = [];
    private readonly List<Wire> _blocked = [];

    /// <summary>Gets the one lock of all endpoints, transports and connections.</summary>
    public Lock Lock { get; } = new();

    public TimeProvider Clock => clock;

    public Transcript Transcript => transcript;

    public double Loss { get; set; }

    public TimeSpan Latency { get; set; } = TimeSpan.FromMicroseconds(500);

    public Endpoint AddEndpoint()
    {
        lock (Lock)
        {
            int number = _endpoints.Count;
            Endpoint endpoint = new(new NodeAddress($"10.0.{number / 250}.{(number % 250) + 1}", Port));
            _endpoints.Add(endpoint.Address, endpoint);
            return endpoint;
        }
    }

    public void Cut(Endpoint from, Endpoint to)
    {
        lock (Lock)
        {
            from.Cuts.Add(to);
        }
    }

    public void Heal(Endpoint one, Endpoint other) => Open(() =>
    {
        one.Cuts.Remove(other);
        other.Cuts.Remove(one);
    });

    public void HealAll() => Open(() =>
    {
        foreach (Endpoint endpoint in _endpoints.Values)
        {
            endpoint.Cuts.Clear();
        }
    });

    public void SetSilent(Endpoint endpoint, bool isSilent) => Open(() => endpoint.IsSilent = isSilent);

    /// <summary>Returns the endpoint at an address. The caller holds the lock.</summary>
    public Endpoint? Find(NodeAddress address) => _endpoints.GetValueOrDefault(address);

    /// <summary>Draws whether a frame is lost. The caller holds the lock.</summary>
    public bool DrawLoss() => Loss > 0 && random.NextDouble() < Loss;

    /// <summary>Draws the time of one way. It varies by a quarter, so that each seed tries another order of events. The
    /// caller holds the lock.</summary>
    public TimeSpan DrawLatency() => Latency * (0.75 + (random.NextDouble() / 2));

    /// <summary>Keeps a wire that cannot deliver until a route opens. The caller holds the lock.</summary>
    public void Block(Wire wire) => _blocked.Add(wire);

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
