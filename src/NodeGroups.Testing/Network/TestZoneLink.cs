namespace NodeGroups.Testing;

/// <summary>The simulated network link between two zones of a test cluster. All traffic between the two zones shares
/// this link. Thread-safe.</summary>
/// <remarks>Get the link from <see cref="TestCluster.LinkBetween"/>. A frame passes through its host's upload limit
/// first, and then through the link.</remarks>
public sealed class TestZoneLink
{
    private readonly TestNetwork _network;
    private readonly string _first;
    private readonly string _second;
    private readonly Uplink _forth;
    private readonly Uplink _back;

    internal TestZoneLink(TestNetwork network, string first, string second)
    {
        (_network, _first, _second) = (network, first, second);
        _forth = new Uplink(network);
        _back = new Uplink(network);
    }

    /// <summary>Gets or sets the bandwidth of the link in bytes per second, in each direction. The connections share
    /// the bandwidth evenly.</summary>
    /// <value>Null by default, for no limit.</value>
    /// <exception cref="ArgumentOutOfRangeException">The value is not above zero.</exception>
    public long? Limit
    {
        get => _forth.Limit;
        set
        {
            if (value <= 0)
            {
                throw new ArgumentOutOfRangeException(nameof(value), value, "Limit must be above zero, or null for no limit.");
            }

            lock (_network.Lock)
            {
                _forth.Limit = value;
                _back.Limit = value;
            }

            Log(value is null ? $"end the limit of {this}" : $"limit {this} to {value} bytes a second");
        }
    }

    /// <summary>Gets or sets the one-way delay of the link, which is added to
    /// <see cref="TestCluster.Latency"/>.</summary>
    /// <value>Zero by default; at most one hour.</value>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative or above one hour.</exception>
    public TimeSpan Delay
    {
        get;
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.Zero);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(value, TimeSpan.FromHours(1));
            lock (_network.Lock)
            {
                field = value;
            }

            Log($"set the delay of {this} to {Transcript.Format(value)}");
        }
    }

    /// <summary>Gets the bytes of all frames that have entered the link, in both directions.</summary>
    public long BytesSent => _forth.BytesSent + _back.BytesSent;

    /// <summary>Returns the name of the link.</summary>
    /// <returns>A string such as <c>the link east - west</c>.</returns>
    public override string ToString() => $"the link {_first} - {_second}";

    internal Uplink From(string zone) => zone == _first ? _forth : _back;

    private void Log(string line) => _network.Transcript.Write(Transcript.Scenario, line);
}
