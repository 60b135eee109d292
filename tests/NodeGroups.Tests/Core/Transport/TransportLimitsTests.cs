using System.Net;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

[TestFixture]
public sealed class TransportLimitsTests
{
    [Test]
    public void Defaults_should_be_valid() => Assert.That(new TransportLimits().Validate(), Is.Empty);

    [Test]
    public void Validate_should_report_all_problems()
    {
        TransportLimits limits = new()
        {
            FrameBytes = 1,
            HandshakeBytes = 65_536,
            HandshakeTimeout = TimeSpan.Zero,
            DialTimeout = TimeSpan.FromDays(2),
            SendQueueBytes = 0,
            MembershipQueueBytes = -1,
            PendingHandshakes = 0,
            PendingHandshakesPerAddress = 0,
            HandshakesPerSecondPerAddress = 0,
            Connections = 0,
            IdleTimeout = Timeout.InfiniteTimeSpan,
            WriteTimeout = TimeSpan.Zero,
            ReceiveQueueFrames = 0,
            ReceiveQueueBytes = 0,
        };
        Assert.That(limits.Validate(), Has.Count.EqualTo(typeof(TransportLimits).GetProperties().Length));
    }

    [Test]
    public void Open_should_throw_with_all_problems([Values] bool tcp)
    {
        ITransportFactory factory = tcp ? TcpTransportFactory.Instance : new InMemoryNetwork();
        TransportLimits limits = new() { FrameBytes = 1, Connections = 0 };
        Assert.That(
            async () => await TestNode.OpenAsync(factory, 1, limits: limits),
            Throws.TypeOf<NodeOptionsException>()
                .With.Message.Contains("FrameBytes").And.Message.Contains("Connections"));
    }

    [Test]
    public void Gate_should_bound_the_handshakes_of_one_address_and_of_all()
    {
        HandshakeGate gate = Create(new() { PendingHandshakes = 4, PendingHandshakesPerAddress = 2 });
        using CancellationTokenSource leaving = new();
        Assert.That(Enter(gate, "192.0.2.1", leaving) ?? Enter(gate, "192.0.2.1"), Is.Null);
        Assert.That(Enter(gate, "192.0.2.1"), Is.EqualTo("PendingHandshakesPerAddress"));
        Assert.That(Enter(gate, "192.0.2.2") ?? Enter(gate, "192.0.2.3"), Is.Null);
        Assert.That(Enter(gate, "192.0.2.2"), Is.EqualTo("PendingHandshakes"), "no host has more than this one wants");
        Assert.That(gate.Leave(IPAddress.Parse("192.0.2.1"), leaving), Is.True);
        Assert.That(Enter(gate, "192.0.2.1"), Is.Null);
    }

    [Test]
    public void Gate_should_give_the_oldest_place_of_the_host_with_most_to_another_one()
    {
        HandshakeGate gate = Create(new() { PendingHandshakes = 3 });
        using CancellationTokenSource oldest = new();
        using CancellationTokenSource second = new();
        using CancellationTokenSource other = new();
        Assert.That(Enter(gate, "192.0.2.9", other), Is.Null);
        Assert.That(Enter(gate, "192.0.2.1", oldest) ?? Enter(gate, "192.0.2.1", second), Is.Null);
        Assert.That(Enter(gate, "192.0.2.2"), Is.Null);
        Assert.That(
            (oldest.IsCancellationRequested, second.IsCancellationRequested, other.IsCancellationRequested),
            Is.EqualTo((true, false, false)));
        Assert.That(gate.Leave(IPAddress.Parse("192.0.2.1"), oldest), Is.False);
    }

    [Test]
    public void Gate_should_admit_many_hosts_that_start_at_the_same_time()
    {
        FakeTimeProvider time = new();
        HandshakeGate gate = new(new TransportLimits { PendingHandshakes = 2 }, time);
        using CancellationTokenSource oldest = new();
        Assert.That(Enter(gate, "192.0.2.1", oldest), Is.Null);
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(Enter(gate, "192.0.2.2"), Is.Null);
        Assert.That(Enter(gate, "192.0.2.3"), Is.EqualTo("PendingHandshakes"));
        time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.That(Enter(gate, "192.0.2.3"), Is.Null);
        Assert.That(oldest.IsCancellationRequested, Is.True, "it is slow");
        Assert.That(Enter(gate, "192.0.2.4"), Is.EqualTo("PendingHandshakes"));
    }

    [TestCase("2001:db8::1", "2001:db8::ffff:2", true)]
    [TestCase("2001:db8::1", "2001:db8:0:1::1", false)]
    [TestCase("fe80::1", "fe80::2", false)]
    [TestCase("::ffff:192.0.2.1", "192.0.2.1", true)]
    [TestCase("::ffff:192.0.2.1", "::ffff:192.0.2.2", false)]
    public void Gate_should_count_the_addresses_of_one_host_together(string one, string two, bool isSame)
    {
        HandshakeGate gate = Create(new() { PendingHandshakesPerAddress = 1 });
        Assert.That(Enter(gate, one), Is.Null);
        Assert.That(Enter(gate, two), isSame ? Is.EqualTo("PendingHandshakesPerAddress") : Is.Null);
    }

    [TestCase("127.0.0.1")]
    [TestCase("::1")]
    [TestCase("192.0.2.9")]
    [TestCase("::ffff:192.0.2.9")]
    [TestCase("2001:db8::9")]
    public void Gate_should_not_count_nodes_of_this_machine_as_one(string own)
    {
        HandshakeGate gate = Create(new() { PendingHandshakes = 3, PendingHandshakesPerAddress = 1 });
        Assert.That(Enter(gate, own, own: own) ?? Enter(gate, own, own: own) ?? Enter(gate, own, own: own), Is.Null);
        Assert.That(Enter(gate, own, own: own), Is.EqualTo("PendingHandshakes"));
    }

    [Test]
    public void Gate_should_admit_a_burst_of_two_seconds_of_handshakes_from_a_host()
    {
        FakeTimeProvider time = new();
        HandshakeGate gate = new(new TransportLimits(), time);
        Assert.That(Count("192.0.2.1"), Is.EqualTo(100));
        Assert.That(Count("192.0.2.2"), Is.EqualTo(100), "others are not affected");
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(Count("192.0.2.1"), Is.EqualTo(50));
        time.Advance(TimeSpan.FromMinutes(1));
        Assert.That(Count("192.0.2.1"), Is.EqualTo(100));
        Assert.That(Count("127.0.0.1"), Is.EqualTo(1000), "nodes of this machine share it");

        int Count(string address)
        {
            int entered = 0;
            string? reached = null;
            while (entered < 1000 && reached is null)
            {
                using CancellationTokenSource handshake = new();
                reached = Enter(gate, address, handshake);
                entered += reached is null ? 1 : 0;
                gate.Leave(IPAddress.Parse(address), handshake);
            }

            Assert.That(reached, Is.Null.Or.EqualTo("HandshakesPerSecondPerAddress"));
            return entered;
        }
    }

    [Test]
    public void Rates_should_be_kept_for_a_limited_number_of_hosts([Values(0, 2)] int pause)
    {
        FakeTimeProvider time = new();
        HandshakeRates rates = new(perSecond: 1, time);
        for (uint host = 1; host <= 4096; host++)
        {
            rates.TryTake(new IPAddress(host));
        }

        Assert.That(rates.Count, Is.EqualTo(4096));
        time.Advance(TimeSpan.FromSeconds(pause));
        rates.TryTake(new IPAddress(4097));
        Assert.That(rates.Count, Is.EqualTo(1));
    }

    private static HandshakeGate Create(TransportLimits limits) => new(limits, new FakeTimeProvider());

    /// <summary>Takes a place.</summary>
    /// <returns>The limit that leaves none, or null.</returns>
    private static string? Enter(
        HandshakeGate gate, string address, CancellationTokenSource? handshake = null, string own = "192.0.2.99")
    {
        IPAddress host = RemoteEnd.FindHost(IPAddress.Parse(address), IPAddress.Parse(own));
        gate.TryEnter(host, handshake ?? new CancellationTokenSource(), out string? reached);
        return reached;
    }
}
