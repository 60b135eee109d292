using System.Net.Sockets;
using NodeGroups.Protocol;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests;

/// <summary>Calls over TCP to addresses that can never answer: they end by what the dial found out, not by their
/// time-out.</summary>
internal sealed class UnreachableAddressTests
{
    private static readonly CallOptions s_patient = new() { Timeout = TimeSpan.FromMinutes(1) };

    [Test]
    public async Task Call_to_an_unknown_host_should_end_as_unreachable()
    {
        await using Node node = await Node.StartAsync(TolerantOptions.Local());
        CallError error = await FailAsync(node, new NodeAddress("nohost.invalid", 7400));
        Assert.That(error.Status, Is.EqualTo(ReplyStatus.Unreachable));
        Assert.That(error.Message, Is.Not.Empty);
    }

    [Test]
    public async Task Call_to_a_node_of_another_cluster_should_name_both_clusters()
    {
        await using Node node = await Node.StartAsync(new NodeOptions { ClusterId = "green" });
        await using Node other = await Node.StartAsync(new NodeOptions { ClusterId = "blue" });
        Assert.That(
            await FailAsync(node, other.Address),
            Is.EqualTo(new CallError(
                ReplyStatus.Unreachable,
                CallResult.Unreachable,
                "the peer rejected this node: cluster 'blue' was expected, but this node has the ClusterId 'green'.")));
    }

    [Test]
    public async Task Call_to_a_port_of_another_program_should_report_that_no_node_answers()
    {
        await using Node node = await Node.StartAsync(TolerantOptions.Local());
        using Socket listener = RawPeer.Listen(out NodeAddress address);
        Task<CallError> failing = FailAsync(node, address);
        using Socket accepted = await listener.AcceptAsync();
        await accepted.SendAsync("SSH-2.0-OpenSSH_9.6\r\n"u8.ToArray());
        CallError error = await failing;
        Assert.That(error.Status, Is.EqualTo(ReplyStatus.Unreachable));
        Assert.That(error.Message, Is.EqualTo("the received data is not a NodeGroups handshake."));
    }

    [Test]
    public async Task Call_to_any_member_should_pass_over_one_that_cannot_be_reached()
    {
        await using Node node = await Node.StartAsync(TolerantOptions.Local());
        await using Node stranger = await Node.StartAsync(new NodeOptions { ClusterId = "blue" });
        using IDisposable served = node.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));
        IGroup group = node.Groups.Put("pair", [stranger.Address, node.Address]);

        // The order is random: in one run of a thousand the stranger is never asked.
        for (int i = 0; i < 10; i++)
        {
            Assert.That(await group.CallAnyAsync(Methods.Echo, i, s_patient), Is.EqualTo(i));
        }
    }

    private static async Task<CallError> FailAsync(Node node, NodeAddress address)
    {
        try
        {
            await node.CallAsync(address, Methods.Echo, 1, s_patient);
        }
        catch (CallFailedException failure)
        {
            return failure.Error;
        }

        throw new AssertionException("Somebody answered.");
    }
}
