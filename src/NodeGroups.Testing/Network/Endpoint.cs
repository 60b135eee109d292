using NodeGroups.Protocol;

namespace NodeGroups.Testing;

/// <summary>
/// A test host's address and network state, including its partitions and delays. It outlives the host's processes. The
/// network's lock guards it.
/// </summary>
internal sealed class Endpoint(NodeAddress address, string? zone, Uplink uplink)
{
    /// <summary>The wires on which frames may wait for this host's slow process.</summary>
    private readonly List<Wire> _delayed = [];

    public NodeAddress Address => address;

    public string? Zone => zone;

    public Uplink Uplink => uplink;

    /// <summary>Gets or sets how late the host's process receives frames and runs timers.</summary>
    public TimeSpan Lag
    {
        get;
        set
        {
            field = value;
            ShortenDelays();
        }
    }

    /// <summary>Gets or sets how long frames and queued work wait for a thread of the host's pool.</summary>
    public TimeSpan Starvation
    {
        get;
        set
        {
            field = value;
            ShortenDelays();
        }
    }

    /// <summary>Gets or sets the transport that listens here; null if connections are refused.</summary>
    public TestTransport? Listener { get; set; }

    /// <summary>Gets or sets whether nothing answers here: the machine has crashed, or its process is paused.</summary>
    public bool IsSilent { get; set; }

    /// <summary>
    /// Gets the endpoints that a partition keeps this endpoint from reaching, with the time at which it started.
    /// </summary>
    public Dictionary<Endpoint, TimeSpan> Cuts { get; } = [];

    public bool Reaches(Endpoint target) => !target.IsSilent && !Cuts.ContainsKey(target);

    /// <summary>Returns how long a frame that a wire brings has to wait for the process.</summary>
    public TimeSpan Delay(Wire wire)
    {
        TimeSpan delay = Lag + Starvation;
        if (delay > TimeSpan.Zero && !_delayed.Contains(wire))
        {
            _delayed.RemoveAll(static one => one.IsEmpty);
            _delayed.Add(wire);
        }

        return delay;
    }

    /// <summary>
    /// Shortens the delay of waiting frames when the process recovers. Otherwise, the process would appear responsive
    /// to itself but receive nothing, as in a partition.
    /// </summary>
    private void ShortenDelays()
    {
        _delayed.RemoveAll(static wire => wire.IsEmpty);
        _delayed.ForEach(wire => wire.LimitDelay(Lag + Starvation));
    }
}
