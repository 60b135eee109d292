using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>What becomes of frames when a peer is full, dead, closed, moved or idle.</summary>
internal sealed class PeerEndTests : PeerStateFixture
{
    private const double IdleMilliseconds = 1000;

    [Test]
    public void Full_lane_should_drop_frames_of_membership_and_let_the_application_wait()
    {
        Add(membership: true, LaneBytes);
        Add(membership: true);
        Assert.That(DroppedFor(TransportDropReason.QueueFull), Is.EqualTo(1));

        Assert.That(State.TryWait(Waiter()), Is.False, "there is room");
        Add(size: LaneBytes);
        Assert.That(State.Add(TestNode.Frame(1), membership: false, out _), Is.EqualTo(EnqueueResult.Full));
        Assert.That(State.TryWait(Waiter()), Is.True);
    }

    [TestCase(2UL, 1)]
    [TestCase(3UL, 0)]
    public void Frames_should_be_dropped_only_for_the_death_of_the_node_that_is_known_here(ulong dead, int dropped)
    {
        TcpConnection connection = Connect();
        Add();
        State.DropBulkFor(IdOf(dead));
        Assert.That(DroppedFor(TransportDropReason.Unreachable), Is.EqualTo(dropped));

        State.Detach(connection, isQuiet: true);
        Add();
        State.DropBulkFor(IdOf(dead));
        Assert.That(DroppedFor(TransportDropReason.Unreachable), Is.EqualTo(2 * dropped));
    }

    [Test]
    public void Flushing_peer_should_write_what_is_queued_and_refuse_the_rest()
    {
        Add(size: LaneBytes);
        SendWaiter waiter = Waiter();
        State.TryWait(waiter);

        State.Close(flush: true);
        Add();

        Assert.That((waiter.Task.IsCompleted, DroppedFor(TransportDropReason.Closed)), Is.EqualTo((true, 2)));
        Assert.That(State.TryWait(Waiter()), Is.False);
        TcpConnection connection = Connect();
        Assert.That((Write(connection), Write(connection)), Is.EqualTo((WriteStep.Chunk, WriteStep.CloseMarker)));
    }

    [Test]
    public void Flush_should_start_the_idle_writer_of_a_closing_peer_once()
    {
        TcpConnection connection = Connect();
        Assert.That(State.Flush(), Is.Default, "the peer is open");

        State.Close(flush: true);

        Assert.That(State.Flush().Writer, Is.SameAs(connection));
        Assert.That(State.Flush(), Is.Default);
    }

    [Test]
    public void Closed_peer_should_drop_its_frames_and_stay_closed()
    {
        Add();
        State.Close(flush: false);
        State.Close(flush: true);

        Assert.That(DroppedFor(TransportDropReason.Closed), Is.EqualTo(1));
        Assert.That(State.TryAttach(Accept(), out _, out _), Is.False);
        Assert.That(State.TryMove(), Is.Null);
    }

    [Test]
    public void Moved_peer_should_pass_its_frames_on_and_send_callers_to_the_other_one([Values] bool isOtherClosed)
    {
        PeerState other = CreateState();
        if (isOtherClosed)
        {
            other.Close(flush: false);
        }

        Add();
        PeerActions actions = other.TakeOver(State.TryMove()!);

        Assert.That(
            (actions.Dials, DroppedFor(TransportDropReason.Closed)),
            Is.EqualTo(isOtherClosed ? (false, 1) : (true, 0)));
        Assert.That(State.Add(TestNode.Frame(1), membership: false, out _), Is.EqualTo(EnqueueResult.Moved));
        Assert.That((State.TryAttach(Accept(), out _, out _), State.Dialing.IsActive), Is.EqualTo((false, false)));
    }

    [Test]
    public void Connected_peer_should_neither_move_nor_retire()
    {
        Connect();
        Time.Advance(TimeSpan.FromMilliseconds(2 * IdleMilliseconds));

        Assert.That(State.TryMove(), Is.Null);
        Assert.That(State.TryRetire(IdleMilliseconds), Is.False);
    }

    [Test]
    public void Peer_should_retire_when_its_last_connection_ended_long_ago()
    {
        TcpConnection connection = Connect();
        Time.Advance(TimeSpan.FromMilliseconds(IdleMilliseconds));
        State.Detach(connection, isQuiet: false);

        Time.Advance(TimeSpan.FromMilliseconds(IdleMilliseconds));
        Assert.That(State.TryRetire(IdleMilliseconds), Is.False);
        Time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.That(State.TryRetire(IdleMilliseconds), Is.True);
    }

    [Test]
    public void Peer_should_not_retire_during_a_dial()
    {
        Add();
        State.DropBulkFor(IdOf(2));
        Time.Advance(TimeSpan.FromMilliseconds(2 * IdleMilliseconds));

        Assert.That(State.TryRetire(IdleMilliseconds), Is.False);
    }

    private static SendWaiter Waiter() => new(TestNode.Frame(1));
}
