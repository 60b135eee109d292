using System.Globalization;
using NodeGroups.Protocol;

namespace NodeGroups.Testing;

/// <content>The faults of the network and of hosts.</content>
public sealed partial class TestCluster
{
    /// <summary>Gets or sets the probability that a frame is lost, from 0 to 1.</summary>
    /// <value>0 by default.</value>
    /// <remarks>This loss is harsher than on a real network, where TCP retransmits a lost packet. A call whose request
    /// or reply is lost times out.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">The value is not from 0 to 1.</exception>
    public double Loss
    {
        get => _world.Network.Loss;
        set
        {
            if (value is not (>= 0 and <= 1))
            {
                throw new ArgumentOutOfRangeException(nameof(value), value, "Loss must be between 0 and 1.");
            }

            _world.Network.Loss = value;
            _world.Log(string.Create(CultureInfo.InvariantCulture, $"set the loss to {value * 100:0.##} %"));
        }
    }

    /// <summary>Gets or sets the mean time that a frame takes from one host to another. Each frame's latency varies
    /// randomly by up to a quarter, depending on the seed.</summary>
    /// <value>0.5 milliseconds by default; at most one hour.</value>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative or above one hour.</exception>
    public TimeSpan Latency
    {
        get => _world.Network.Latency;
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.Zero);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(value, TimeSpan.FromHours(1));
            _world.Network.Latency = value;
            _world.Log(string.Create(CultureInfo.InvariantCulture, $"set the latency to {value.TotalMilliseconds} ms"));
        }
    }

    /// <summary>Gets or sets whether a connection is closed once a network partition has interrupted it for 30 seconds,
    /// as with TCP. The frames that are queued in the connection are then lost.</summary>
    /// <value>False by default, so frames stay queued for as long as the partition lasts. Set this property before you
    /// create the partition.</value>
    public bool CutsEndConnections
    {
        get => _world.Network.CutsEndConnections;
        set => _world.Network.CutsEndConnections = value;
    }

    /// <summary>Returns the simulated network link between two zones. By default, the link has no bandwidth limit and
    /// no delay.</summary>
    /// <param name="zone">A <see cref="TestHostSetup.Zone"/>, which need not have a host yet.</param>
    /// <param name="otherZone">The other zone.</param>
    /// <returns>The link. The order of the two zones does not matter.</returns>
    /// <exception cref="ArgumentException">A name is empty, or both are the same.</exception>
    public TestZoneLink LinkBetween(string zone, string otherZone)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(zone);
        ArgumentException.ThrowIfNullOrWhiteSpace(otherZone);
        return _world.Network.FindLink(zone, otherZone)
            ?? throw new ArgumentException(
                $"A link needs two different zones, but both zones are '{zone}'.", nameof(otherZone));
    }

    /// <summary>Partitions the network between two hosts, in both directions. Both hosts can still reach all other
    /// hosts.</summary>
    /// <param name="one">A host.</param>
    /// <param name="other">Another host.</param>
    /// <remarks>As with TCP, frames are queued until the partition ends. They are lost if a node closes the connection
    /// before then.</remarks>
    public void Cut(TestHost one, TestHost other) => Cut([Own(one)], [Own(other)]);

    /// <summary>Partitions the network so that no host on one side can reach a host on the other, in either
    /// direction.</summary>
    /// <param name="side">The hosts on one side.</param>
    /// <param name="otherSide">The hosts on the other side.</param>
    /// <exception cref="ArgumentException">A side is empty, or a host is on both sides.</exception>
    public void Cut(IEnumerable<TestHost> side, IEnumerable<TestHost> otherSide)
    {
        ArgumentNullException.ThrowIfNull(side);
        ArgumentNullException.ThrowIfNull(otherSide);
        TestHost[] ones = [.. side.Select(host => Own(host, nameof(side)))];
        TestHost[] others = [.. otherSide.Select(host => Own(host, nameof(otherSide)))];
        ThrowIfNoSides(ones, others);
        _world.Log($"cut {string.Join<TestHost>(", ", ones)} | {string.Join<TestHost>(", ", others)}");
        foreach (TestHost one in ones)
        {
            foreach (TestHost other in others)
            {
                _world.Network.Cut(one.Endpoint, other.Endpoint);
                _world.Network.Cut(other.Endpoint, one.Endpoint);
            }
        }
    }

    /// <summary>Blocks traffic from one host to another. An open connection still works in the other direction, but no
    /// new connection can be made.</summary>
    /// <param name="from">The host whose frames do not arrive.</param>
    /// <param name="to">The host that does not receive them.</param>
    public void CutOneWay(TestHost from, TestHost to)
    {
        ThrowIfNoSides([Own(from)], [Own(to)]);
        _world.Log($"cut {from} -> {to}");
        _world.Network.Cut(from.Endpoint, to.Endpoint);
    }

    /// <summary>Ends all partitions. <see cref="Loss"/> and <see cref="Latency"/> are not changed.</summary>
    public void Heal()
    {
        _world.Log("heal all cuts");
        _world.Network.HealAll();
    }

    /// <summary>Ends the partitions between two hosts.</summary>
    /// <param name="one">A host.</param>
    /// <param name="other">Another host.</param>
    public void Heal(TestHost one, TestHost other)
    {
        _world.Log($"heal {Own(one)} | {Own(other)}");
        _world.Network.Heal(one.Endpoint, other.Endpoint);
    }

    /// <summary>Crashes a host as a power failure would: its timers and its network stop, and no <c>finally</c> block
    /// runs. Other nodes are not notified, and detect the crash when their probes fail.</summary>
    /// <param name="host">The host.</param>
    public void Crash(TestHost host)
    {
        _world.Log($"crash {Own(host)}");
        host.Process?.Die(PeerSignal.None);
        _world.Network.SetSilent(host.Endpoint, true);
    }

    /// <summary>Ends a host's process as <c>kill -9</c> would. The machine keeps running and refuses connections, so
    /// other nodes detect the failure much sooner than after <see cref="Crash"/>.</summary>
    /// <param name="host">The host. If it is not running, nothing happens.</param>
    public void Kill(TestHost host)
    {
        if (Own(host).Process is { HasEnded: false } process)
        {
            _world.Log($"kill {host}");
            process.Die(PeerSignal.Reset);
            _world.Network.SetSilent(host.Endpoint, false);
        }
    }

    /// <summary>Pauses a host's process, as a long garbage collection or a suspended machine would. The host's timers
    /// and incoming frames wait, but its clock keeps running.</summary>
    /// <param name="host">The host. If it is not running, nothing happens.</param>
    /// <param name="duration">The time after which the process continues; at most 30 days.</param>
    /// <exception cref="ArgumentOutOfRangeException">The duration is negative or too long.</exception>
    /// <remarks>This method returns immediately, so the scenario continues during the pause.</remarks>
    public void Pause(TestHost host, TimeSpan duration)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(duration, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(duration, TimeSpan.FromDays(30));
        if (Own(host).Process is { HasEnded: false } process)
        {
            _world.Log($"pause {host} for {Testing.Transcript.Format(duration)}");
            process.Pause(duration);
        }
    }

    private static void ThrowIfNoSides(TestHost[] ones, TestHost[] others)
    {
        if (ones.Length == 0 || others.Length == 0)
        {
            throw new ArgumentException("A partition needs at least one host on each side.");
        }

        if (ones.Intersect(others).FirstOrDefault() is { } both)
        {
            throw new ArgumentException($"The host {both} cannot be on both sides of a partition.");
        }
    }
}
