using System.Net.Sockets;
using CustomTransportSample;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Transport;

/// <summary>The sample transport keeps the rules of the manual.</summary>
[Platform(Exclude = "Win", Reason = "The tests rely on the errors and files of Unix.")]
internal sealed class UnixSampleTests : PublicContractTests
{
    private DirectoryInfo _folder = null!;

    protected override ITransportFactory CreateFactory()
    {
        _folder = Directory.CreateTempSubdirectory();
        return new UnixTransportFactory(_folder.FullName);
    }

    [TearDown]
    public void DeleteFolder() => _folder.Delete(recursive: true);

    [Test]
    public async Task Answer_should_reach_a_peer_that_cannot_be_dialled()
    {
        await using TestNode a = await TestNode.OpenAsync(Factory, 1);
        await using TestNode b = await TestNode.OpenAsync(Factory, 2);
        File.Delete(PathOf(a.Address));

        await a.SendAsync(b, TestNode.Frame(1));
        await b.NextFrameAsync();
        await b.SendAsync(a, TestNode.Frame(2));

        Assert.That(TestNode.Number(await a.NextFrameAsync()), Is.EqualTo(2));
    }

    [Test]
    public async Task Restart_should_be_signalled_as_closed_then_refused_then_replaced()
    {
        await using TestNode a = await TestNode.OpenAsync(Factory, 1);
        await using TestNode b = await TestNode.OpenAsync(Factory, 2);
        await a.SendAsync(b, TestNode.Frame(1));
        await b.NextFrameAsync();

        await b.DisposeAsync();
        Assert.That((await a.NextSignalAsync(PeerSignal.Closed)).From.Id, Is.EqualTo(b.Id));

        await a.SendAsync(b, TestNode.Frame(2));
        Assert.That((await a.NextAsync()).Signal, Is.EqualTo(PeerSignal.Refused));
        Assert.That(((UnixTransportFactory)Factory).Traffic.FramesDropped, Is.EqualTo(1));

        await using TestNode c = await TestNode.OpenAsync(Factory, 3, port: b.Address.Port);
        await a.SendAsync(c, TestNode.Frame(3));
        Assert.That((await a.NextSignalAsync(PeerSignal.Replaced)).From.Id, Is.EqualTo(b.Id));
        Assert.That(TestNode.Number(await c.NextFrameAsync()), Is.EqualTo(3));
    }

    [Test]
    public async Task File_that_a_killed_process_has_left_should_refuse_dials_and_yield_to_a_successor()
    {
        NodeAddress address = new("killed", 1);
        using Socket leftover = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        leftover.Bind(new UnixDomainSocketEndPoint(PathOf(address)));
        await using TestNode a = await TestNode.OpenAsync(Factory, 1);

        await a.Transport.SendAsync(address, TestNode.Frame(1));
        Assert.That((await a.NextAsync()).Signal, Is.EqualTo(PeerSignal.Refused));

        await using TestNode b = await TestNode.OpenAsync(Factory, 2, host: address.Host, port: address.Port);
        await a.SendAsync(b, TestNode.Frame(2));
        Assert.That(TestNode.Number(await b.NextFrameAsync()), Is.EqualTo(2));
    }

    [Test]
    public async Task Node_of_another_cluster_should_be_rejected_with_the_reason_in_the_log()
    {
        using FakeLoggers logs = new();
        await using TestNode a = await TestNode.OpenAsync(Factory, 1, "red", logs: logs);
        await using TestNode b = await TestNode.OpenAsync(Factory, 2, "blue");

        await a.SendAsync(b, TestNode.Frame(1));

        Assert.That((await a.NextAsync()).Signal, Is.EqualTo(PeerSignal.Rejected));
        Assert.That(logs.Warnings.Single(), Does.Contain("'blue', not to 'red'"));
    }

    [Test]
    public async Task Frame_above_the_limit_of_its_receiver_should_reset_the_connection()
    {
        using FakeLoggers logs = new();
        await using TestNode a = await TestNode.OpenAsync(Factory, 1);
        await using TestNode b = await TestNode.OpenAsync(Factory, 2, limits: new() { FrameBytes = 4096 }, logs: logs);

        await a.SendAsync(b, TestNode.Frame(1, 4097));

        Assert.That((await b.NextSignalAsync(PeerSignal.Reset)).From.Id, Is.EqualTo(a.Id));
        Assert.That(logs.Warnings.Single(), Does.Contain("4097 bytes"));
    }

    [Test]
    public async Task Own_address_should_be_signalled()
    {
        await using TestNode a = await TestNode.OpenAsync(Factory, 1);

        await a.SendAsync(a, TestNode.Frame(1));

        Assert.That((await a.NextAsync()).Signal, Is.EqualTo(PeerSignal.Self));
    }

    [Test]
    public void Missing_folder_should_be_named()
    {
        string missing = Path.Combine(_folder.FullName, "missing");

        Assert.That(
            () => TestNode.OpenAsync(new UnixTransportFactory(missing), 1),
            Throws.TypeOf<TransportException>().With.Message.Contains(missing));
    }

    private string PathOf(NodeAddress address) => Path.Combine(_folder.FullName, $"{address.Host}-{address.Port}.sock");
}
