using System.Net.Sockets;
using NodeGroups.Transport;

namespace NodeGroups.Tool.Tests;

/// <summary>No node of a seeds folder accepts the tool. The test plays the connections.</summary>
internal sealed class ListedNodesTests
{
    private static SocketException Closed => new((int)SocketError.ConnectionRefused);

    [Test]
    public void Closed_ports_should_be_summed_up_if_there_are_several()
    {
        Assert.That(Connect(Closed, Closed).Error.Message, Does.StartWith("None of the 2 nodes"));
        Assert.That(Connect(Closed).Error, Is.TypeOf<SocketException>());
    }

    [Test]
    public void Refusal_should_be_reported_with_its_node_among_other_failures()
    {
        HandshakeException refusal = new(TransportFailureReason.WrongCluster, "It is another cluster.");

        Outcome outcome = Connect(Closed, new IOException(), new TimeoutException(), refusal, Closed);

        Assert.That(outcome, Is.EqualTo(new Outcome(refusal, Node: 4, Attempts: 5)));
    }

    [Test]
    public void Search_should_end_after_four_silent_addresses() =>
        Assert.That(Connect([.. Enumerable.Repeat(new TimeoutException(), 10)]).Attempts, Is.EqualTo(4));

    [Test]
    public void Cancellation_should_end_the_search_at_its_node()
    {
        OperationCanceledException cancellation = new();

        Assert.That(Connect(Closed, cancellation, Closed), Is.EqualTo(new Outcome(cancellation, Node: 2, Attempts: 2)));
    }

    private static Outcome Connect(params Exception[] failures)
    {
        int attempts = 0;
        int chosen = 0;
        Exception? error = Assert.CatchAsync(() => ListedNodes.ConnectAsync(
            [.. Enumerable.Range(1, failures.Length).Select(static port => NodeAddress.Loopback(port))],
            _ => throw failures[attempts++],
            node => chosen = node.Port));
        return new Outcome(error!, chosen, attempts);
    }

    private sealed record Outcome(Exception Error, int Node, int Attempts);
}
