using System.Net.Sockets;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Transport;

/// <summary>Connections between transports with and without keys.</summary>
internal sealed class TlsTransportTests
{
    private static readonly string s_key = ClusterSecurity.CreateKey();
    private static readonly string s_other = ClusterSecurity.CreateKey();

    [TestCase(false)]
    [TestCase(true)]
    public async Task Nodes_with_one_key_should_exchange_frames(bool rotates)
    {
        string[] keys = rotates ? [$"{s_other},{s_key}", $"{s_key} {s_other}"] : [s_key, s_key];
        await using TestNode one = await OpenAsync(1, ClusterSecurity.FromKey(keys[0]));
        await using TestNode other = await OpenAsync(2, ClusterSecurity.FromKey(keys[1]));

        for (uint i = 1; i <= 50; i++)
        {
            await one.SendAsync(other, TestNode.Frame(i, 40_000));
            await other.SendAsync(one, TestNode.Frame(i));
        }

        // Both dial, so there may be two connections at first: frames of one can overtake those of the other.
        List<uint> here = [];
        List<uint> there = [];
        for (int i = 1; i <= 50; i++)
        {
            there.Add(TestNode.Number(await other.NextFrameAsync()));
            here.Add(TestNode.Number(await one.NextFrameAsync()));
        }

        Assert.That(there, Is.EquivalentTo(Enumerable.Range(1, 50)));
        Assert.That(here, Is.EquivalentTo(Enumerable.Range(1, 50)));
    }

    [TestCase("none", "key", "the cluster requires a cluster key. Set NODEGROUPS_KEY.", "the peer has no cluster key")]
    [TestCase("key", "none", "the remote node has no cluster key. Set NODEGROUPS_KEY there",
        "the peer uses TLS, but this")]
    [TestCase("other key", "key", "the peer has the key ID ", "the peer has the key ID ")]
    public async Task Node_without_the_key_should_be_refused_with_reasons_on_both_sides(
        string dials, string listens, string toldThere, string toldHere)
    {
        using ExpectedLine there = new(toldThere);
        using ExpectedLine here = new(toldHere);
        await using TestNode listener = await OpenAsync(1, Security(listens), here.Loggers);
        await using TestNode dialler = await OpenAsync(2, Security(dials), there.Loggers);

        await dialler.SendAsync(listener, TestNode.Frame(1));
        await dialler.NextSignalAsync(PeerSignal.Rejected);

        await there.WrittenAsync(listener.Cancel);
        await here.WrittenAsync(listener.Cancel);
        Assert.That(
            listener.Counters.FailedFor(TransportFailureReason.NotTrusted)
                + listener.Counters.FailedFor(TransportFailureReason.NotEncrypted),
            Is.EqualTo(1));
    }

    [Test]
    public async Task Listener_that_ends_during_tls_should_not_count_as_a_refusal()
    {
        await using TestNode node = await OpenAsync(1, ClusterSecurity.FromKey(s_key));
        using Socket listener = RawPeer.Listen(out NodeAddress address);
        await node.Transport.SendAsync(address, TestNode.Frame(1), node.Cancel);
        using (RawPeer busy = new(await listener.AcceptAsync(node.Cancel), node.Cancel))
        {
            await busy.ReadAsync(5);
            await busy.SendAsync([0x16, 3, 3, 0, 100, 2]);
            busy.EndSending();
            await busy.ReadToEndAsync();
        }

        ReceivedFrame end = await node.NextAsync();
        Assert.That(end.Signal, Is.EqualTo(PeerSignal.TimedOut), "the next dial may succeed");
    }

    private static ClusterSecurity? Security(string kind) => kind switch
    {
        "key" => ClusterSecurity.FromKey(s_key),
        "other key" => ClusterSecurity.FromKey(s_other),
        _ => null,
    };

    private static Task<TestNode> OpenAsync(ulong id, ClusterSecurity? security, FakeLoggers? logs = null) =>
        TestNode.OpenAsync(TcpTransportFactory.Instance, id, logs: logs, security: security);
}
