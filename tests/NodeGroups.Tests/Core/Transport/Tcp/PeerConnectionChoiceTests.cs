using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>Which connection of a peer stays, and when its writer runs.</summary>
internal sealed class PeerConnectionChoiceTests : PeerStateFixture
{
    [Test]
    public void Writer_should_start_once_for_waiting_frames_and_again_after_it_was_idle()
    {
        TcpConnection connection = Accept();
        Assert.That(Attach(connection), Is.Default, "nothing waits");
        Assert.That(Add().Writer, Is.SameAs(connection));
        Assert.That(Add().Writer, Is.Null, "it runs");

        Assert.That((Write(connection), Write(connection)), Is.EqualTo((WriteStep.Chunk, WriteStep.Idle)));
        Assert.That(Add().Writer, Is.SameAs(connection));
    }

    [Test]
    public void Later_connection_of_the_same_node_should_close_the_earlier_one_and_get_the_frames()
    {
        TcpConnection earlier = Connect();
        TcpConnection later = Accept(dial: 2);

        Assert.That(Attach(later), Is.EqualTo(new PeerActions { Closing = earlier }));
        Assert.That(Add().Writer, Is.SameAs(later));
        Assert.That((Write(earlier), Write(later)), Is.EqualTo((WriteStep.CloseMarker, WriteStep.Chunk)));
    }

    [Test]
    public void Writer_that_runs_should_not_be_started_again_to_close()
    {
        TcpConnection earlier = Connect();
        Add();

        Assert.That(Attach(Accept(dial: 2)).Closing, Is.Null);
        Assert.That(Write(earlier), Is.EqualTo(WriteStep.CloseMarker));
    }

    [TestCase(2UL, Description = "An earlier dial of the same node.")]
    [TestCase(3UL, Description = "Another node only claims the address.")]
    public void Connection_that_loses_should_be_closed_and_change_nothing(ulong node)
    {
        TcpConnection current = Accept(dial: 5);
        Attach(current);
        TcpConnection loser = Accept(node, dial: 4);

        Assert.That(Attach(loser), Is.EqualTo(new PeerActions { Closing = loser }));
        Assert.That(State.Detach(loser, isQuiet: false), Is.Default);
        Assert.That(State.Current, Is.SameAs(current));

        State.Detach(current, isQuiet: false);
        Assert.That(FailDial(), Is.EqualTo(IdOf(2)), "the node that is known here");
    }

    [Test]
    public void Proven_node_should_break_the_connection_of_the_one_that_it_replaces()
    {
        TcpConnection old = Connect();
        TcpConnection successor = Accept(node: 3, isProven: true);

        State.TryAttach(successor, out NodeId replaced, out PeerActions actions);

        Assert.That((replaced, State.Current), Is.EqualTo((IdOf(2), successor)));
        Assert.That(actions, Is.EqualTo(new PeerActions { Replaced = old }));
    }

    [TestCase(3UL, true, true)]
    [TestCase(3UL, false, false)]
    [TestCase(2UL, true, false)]
    public void Node_without_a_connection_should_be_reported_as_replaced_only_by_another_proven_one(
        ulong node, bool isProven, bool isReplaced)
    {
        State.Detach(Connect(), isQuiet: false);

        State.TryAttach(Accept(node, isProven: isProven), out NodeId replaced, out _);

        Assert.That(replaced, Is.EqualTo(isReplaced ? IdOf(2) : NodeId.None));
    }

    [Test]
    public void Drained_connection_should_write_only_its_close_marker_and_once()
    {
        TcpConnection connection = Connect();

        Assert.That(State.Drain(connection), Is.EqualTo(new PeerActions { Closing = connection }));
        Assert.That(State.Drain(connection), Is.Default);
        Assert.That(Add(), Is.EqualTo(new PeerActions { Dials = true }));
        Assert.That(Write(connection), Is.EqualTo(WriteStep.CloseMarker));
        Assert.That(connection.ActivateWriter(), Is.False);
    }

    [Test]
    public void Drained_connection_should_stay_so_when_the_peer_closes_or_is_abandoned()
    {
        TcpConnection connection = Connect();
        State.Drain(connection);

        State.Close(flush: true);
        Assert.That(Write(connection), Is.EqualTo(WriteStep.CloseMarker));

        State.Detach(connection, isQuiet: true);
        Assert.That(connection.Draining, Is.True);
    }

    [Test]
    public void Frames_of_a_lost_connection_should_cause_a_dial([Values] bool isQuiet)
    {
        TcpConnection connection = Connect();
        Add();

        Assert.That(State.Detach(connection, isQuiet), Is.EqualTo(new PeerActions { Dials = true }));
        Assert.That(connection.Draining, Is.EqualTo(isQuiet));
    }
}
