using System.Net.Sockets;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Tests.Processes;
using NodeGroups.Tests.Transport;
using NodeGroups.Transport;

namespace NodeGroups.Tests;

/// <summary>A starting node meets a node whose range of handshake versions differs.</summary>
internal sealed class HandshakeVersionTests
{
    private enum Discovery
    {
        Seed,
        OtherSeedNode,
        SeedsFolder,
    }

    [TestCase(1, 2, ExpectedResult = "Accept 2..2")]
    [TestCase(2, 3, ExpectedResult = "Accept 2..2")]
    [TestCase(3, 3, ExpectedResult = "Reject 2..2")]
    [TestCase(1, 1, ExpectedResult = "Reject 2..2")]
    public async Task<string> Node_should_accept_only_a_range_that_overlaps_its_own(byte oldest, byte newest)
    {
        await using TestNode node = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1);
        using RawPeer peer = await RawPeer.ConnectAsync(node);
        HandshakeMessage hello = RawPeer.Introduce(HandshakeKind.Hello, 2, NodeAddress.Loopback(1), default);

        await peer.SendAsync(hello with { MinimumVersion = oldest, MaximumVersion = newest, IsIdentityQuery = true });

        HandshakeMessage reply = await peer.ReadHandshakeAsync();
        return $"{reply.Kind} {reply.MinimumVersion}..{reply.MaximumVersion}";
    }

    [Test]
    [Category("Slow")]
    public Task Node_that_is_refused_for_its_version_should_not_start_a_second_cluster() =>
        Task.WhenAll(Enum.GetValues<Discovery>().Select(ExpectFailedStartupAsync));

    private static async Task ExpectFailedStartupAsync(Discovery discovery)
    {
        const string Reason = "Upgrade the older node.";
        using CancellationTokenSource over = new();
        using TemporaryFolder folder = new();
        using Socket listener = RawPeer.Listen(out NodeAddress newer);
        Task refusing = RefuseAsync(listener, Reason, over.Token);
        SeedFolder seeds = new(new ProcessSharedDisk(), folder.Path("seeds"), "default");
        SeedFolderEntry entry = new(seeds, new Peer(new NodeId(1, 1), newer), TimeSpan.FromSeconds(10));
        await entry.FindAsync(CancellationToken.None);
        NodeOptions options = new() { JoinTimeout = TimeSpan.FromSeconds(8) };
        if (discovery == Discovery.SeedsFolder)
        {
            options.SeedsFolder = folder.Path("seeds");
        }
        else
        {
            options.Seeds.Add(newer);
        }

        if (discovery == Discovery.OtherSeedNode)
        {
            options.Advertise = NodeAddress.Loopback(1);
            options.Seeds.Add(NodeAddress.Loopback(1));
        }

        Task starting = Node.StartAsync(options).AsTask();
        await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        await over.CancelAsync();
        await refusing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        entry.Release();
        Assert.That(
            starting.Exception?.InnerException,
            Is.TypeOf<JoinFailedException>().With.Message.Contains(Reason),
            discovery.ToString());
    }

    private static async Task RefuseAsync(Socket listener, string reason, CancellationToken cancellationToken)
    {
        HandshakeMessage reject = HandshakeMessage.Reject(TransportFailureReason.WrongVersion, reason);
        while (true)
        {
            using RawPeer peer = new(await listener.AcceptAsync(cancellationToken), cancellationToken);
            await peer.ReadHandshakeAsync();
            await peer.SendAsync(reject with { MinimumVersion = 3, MaximumVersion = 3 });
        }
    }
}
