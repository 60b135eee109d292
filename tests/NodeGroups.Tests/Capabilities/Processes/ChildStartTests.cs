using System.Reflection;
using System.Text.Json;
using NodeGroups.Processes;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Processes;

internal sealed class ChildStartTests
{
    private static readonly NodeId Parent = NodeId.Create(new DeterministicRandom(7));

    private static ChildStart Plain => ScriptedLauncher.CreateStart(Parent, ChildProof.Create());

    private static ChildStart Full => Plain with
    {
        Advertise = new NodeAddress("example.org", 4000),
        Seeds = [NodeAddress.Loopback(1), new NodeAddress("::1", 2)],
        Zone = "east",
        JoinTimeout = TimeSpan.FromDays(1.5),
        Membership = new MembershipSettings { ProbeInterval = TimeSpan.FromSeconds(3), IndirectProbes = 5 },
        Gossip = new GossipSettings { Large = new LargePayloadSettings { ChunkBytes = 4096 } },
        Transport = new TransportLimits { SendQueueBytes = 1_000_000 },
        GroupDefaults = new GroupOptionsData("push", "rounds=3", "log+2"),
        RandomSeed = ulong.MaxValue,
        Group = new GroupStart(
            new GroupName("orders"), new GroupOptionsData("auto", "", "4"), [NodeAddress.Loopback(3)]),
        StartAction = "act",
        StartArgument = "with \"quotes\",\nlines and ü",
        AllowRemoteStop = true,
        Security = Certificates(),
    };

    [Test]
    public void Every_part_of_a_start_should_arrive_when_it_is_set()
    {
        ChildStart expected = Full;
        ChildStart actual = RoundTrip(expected);
        foreach (PropertyInfo part in typeof(ChildStart).GetProperties())
        {
            object? sent = part.GetValue(expected);
            Assert.That(IsAlwaysThere(part) || !Equals(sent, part.GetValue(Plain)), $"{part.Name} is set by this test");
            Assert.That(Describe(part.GetValue(actual)), Is.EqualTo(Describe(sent)), part.Name);
        }
    }

    [Test]
    public void A_start_should_hold_defaults_when_nothing_else_is_set()
    {
        ChildStart expected = Plain;
        string line = ChildStartFormat.Instance.ToLine(expected);
        ChildStart actual = RoundTrip(expected);
        Assert.Multiple(() =>
        {
            Assert.That(line, Does.Not.Contain("membership"));
            Assert.That(actual.Membership, Is.EqualTo(new MembershipSettings()));
            Assert.That(actual.Gossip, Is.EqualTo(new GossipSettings()));
            Assert.That(actual.Transport, Is.EqualTo(new TransportLimits()));
            Assert.That(actual.Group, Is.Null);
            Assert.That(actual.RandomSeed, Is.Null);
        });
    }

    [Test]
    public void Every_kind_of_security_should_arrive()
    {
        string[] keys = [ClusterSecurity.CreateKey(), ClusterSecurity.CreateKey()];
        ClusterSecurity fromKeys = RoundTrip(ClusterSecurity.FromKey(string.Join(',', keys)));

        Assert.That(
            ((KeySource)fromKeys.Source).Keys.Select(key => ClusterKey.Format(key.Secret)), Is.EqualTo(keys));
        Assert.That(
            RoundTrip(ClusterSecurity.FromKeyFile("/run/a b")).Source,
            Is.EqualTo(new KeyFileSource(Path.GetFullPath("/run/a b"))));
        Assert.That(RoundTrip(Certificates()).Source, Is.EqualTo(Certificates().Source));
        Assert.That(RoundTrip(ClusterSecurity.InsecurePlainText()).Source, Is.EqualTo(new PlainTextSource()));
    }

    [Test]
    public void A_start_should_be_refused_when_it_is_none()
    {
        string line = ChildStartFormat.Instance.ToLine(Full);
        string[] broken =
        [
            "", "{}", "version=1",
            line.Replace("version=2", "version=two", StringComparison.Ordinal),
            line.Replace("parent=", "parent=x", StringComparison.Ordinal),
            line.Replace("membership=", "membership=x", StringComparison.Ordinal),
            line.Replace("listen=", "Listen=", StringComparison.Ordinal),
            $"{line}%0",
            $"{ChildStartFormat.Instance.ToLine(Plain)} key=ngkey1_x",
        ];
        Assert.Multiple(() =>
        {
            Assert.That(ChildStartFormat.Instance.FromLine(line), Is.Not.Null);
            Assert.That(broken, Has.All.Matches<string>(text => ChildStartFormat.Instance.FromLine(text) is null));
        });
    }

    [Test]
    public void Messages_between_parent_and_child_should_arrive_as_they_were_sent()
    {
        ChildMessage ready = new() { Id = Parent, Address = NodeAddress.Loopback(9) };
        ChildMessage failed = new() { Problem = "taken", ExitCode = 3 };
        ParentMessage introduced = new() { Introduced = true };
        ParentMessage stop = new() { Grace = TimeSpan.FromSeconds(2.5) };
        ViewRequest view = new(GroupName.All, [Parent, NodeId.None]);
        LedgerSummary summary = new(new GroupName("orders"), 3, ulong.MaxValue);
        Assert.Multiple(() =>
        {
            Assert.That(RoundTrip(ready, ChildMessageFormat.Instance), Is.EqualTo(ready));
            Assert.That(RoundTrip(failed, ChildMessageFormat.Instance), Is.EqualTo(failed));
            Assert.That(RoundTrip(introduced, ParentMessageFormat.Instance), Is.EqualTo(introduced));
            Assert.That(RoundTrip(stop, ParentMessageFormat.Instance), Is.EqualTo(stop));
            Assert.That(RoundTrip(view, ViewRequestFormat.Instance).Nodes, Is.EqualTo(view.Nodes));
            Assert.That(RoundTrip(summary, LedgerSummaryFormat.Instance), Is.EqualTo(summary));
        });
    }

    private static ClusterSecurity Certificates()
    {
        ClusterSecurity security = ClusterSecurity.FromCertificates("/a.pem", "/a.key", "/ca.pem");
        security.PeerNames.Add("*.nodes.example");
        security.AllowInsecurePeers = true;
        return security;
    }

    private static ClusterSecurity RoundTrip(ClusterSecurity security) =>
        RoundTrip(Plain with { Security = security }).Security!;

    private static bool IsAlwaysThere(PropertyInfo part) => part.Name is nameof(ChildStart.Version)
        or nameof(ChildStart.Parent) or nameof(ChildStart.Name) or nameof(ChildStart.Listen)
        or nameof(ChildStart.ClusterId);

    private static string Describe(object? value) => JsonSerializer.Serialize(value);

    private static ChildStart RoundTrip(ChildStart start) => RoundTrip(start, ChildStartFormat.Instance);

    private static T RoundTrip<T>(T value, LineFormat<T> format)
        where T : class
    {
        byte[] line = format.Write(value);
        Assert.That(line, Has.None.EqualTo((byte)'\n'), "it is a line");
        Assert.That(format.TryRead(line, out T? read));
        return read!;
    }
}
