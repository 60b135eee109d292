using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>When a peer is dialled, and what a failure does to its frames.</summary>
internal sealed class PeerDialTests : PeerStateFixture
{
    [Test]
    public void Dial_should_be_queued_again_only_when_the_application_starts_to_need_it()
    {
        Assert.That((Add(membership: true).Dials, State.GetDialKind()), Is.EqualTo((true, DialKind.Background)));
        Assert.That(Add(membership: true).Dials, Is.False);
        Assert.That((Add().Dials, State.GetDialKind()), Is.EqualTo((true, DialKind.Application)));
        Assert.That(Add().Dials, Is.False);

        Assert.That((State.TryStartDial(), State.TryStartDial()), Is.EqualTo((true, false)));
    }

    [Test]
    public void Dial_should_not_start_when_the_other_side_has_connected()
    {
        Add();
        Connect();

        Assert.That(State.TryStartDial(), Is.False);
    }

    [Test]
    public void Dial_should_not_start_when_its_frames_are_gone()
    {
        Add();
        State.DropBulkFor(IdOf(2));

        Assert.That(State.TryStartDial(), Is.False);
    }

    [Test]
    public void Frames_should_be_dropped_with_the_failure_until_the_next_dial_is_due()
    {
        State.Detach(Connect(), isQuiet: false);
        Add();
        FailDial();

        Assert.That(Add(), Is.EqualTo(new PeerActions { Failure = PeerSignal.Refused, LastId = IdOf(2) }));
        Assert.That(DroppedFor(TransportDropReason.Unreachable), Is.EqualTo(2));

        Time.Advance(TimeSpan.FromMilliseconds(50));
        Assert.That((Add().Dials, State.GetDialKind()), Is.EqualTo((true, DialKind.Retried)));
    }

    [Test]
    public void Connection_should_end_a_failure()
    {
        FailDial();
        State.Detach(Connect(), isQuiet: false);

        Assert.That((Add().Dials, State.GetDialKind()), Is.EqualTo((true, DialKind.Application)));
    }

    [Test]
    public void Failed_dial_should_change_nothing_beside_a_connection()
    {
        Add();
        TcpConnection connection = Connect();

        Assert.That(FailDial(), Is.Null);
        Assert.That((Write(connection), State.Dialing.IsActive), Is.EqualTo((WriteStep.Chunk, false)));
    }

    [Test]
    public void Failed_dial_of_a_closing_peer_should_drop_its_frames_without_a_signal()
    {
        Add();
        State.Close(flush: true);

        Assert.That(FailDial(), Is.Null);
        Assert.That(DroppedFor(TransportDropReason.Closed), Is.EqualTo(1));
    }

    [Test]
    public void Failure_should_be_logged_only_for_frames_of_the_application_and_not_twice()
    {
        Add(membership: true);
        Assert.That(State.ShouldLogFailure(), Is.False);

        Add();
        Assert.That((State.ShouldLogFailure(), State.ShouldLogFailure()), Is.EqualTo((true, false)));
    }
}
