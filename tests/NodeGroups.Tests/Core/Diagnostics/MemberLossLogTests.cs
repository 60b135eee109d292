using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Protocol.Membership;
using NodeGroups.Runtime;
using NodeGroups.Tests.Transport;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Diagnostics;

/// <summary>One line reports events of many members at once.</summary>
internal sealed class MemberLossLogTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly FakeLoggers _logs = new();
    private MemberHistory _history = null!;
    private int _left;

    [OneTimeTearDown]
    public void Dispose() => _logs.Dispose();

    [Test]
    public void Members_that_go_together_should_be_one_line_with_what_is_left_and_what_is_known()
    {
        MemberLossLog log = Create(left: 22);
        for (int i = 1; i <= 5; i++)
        {
            log.Suspected(Member(i));
            log.Lost(Member(i), "no answer came.");
        }

        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(_logs.Lines.GetSnapshot(clear: true).Select(line => (line.Id.Id, line.Message)), Is.EqualTo(new[]
        {
            (1023, $"5 members were declared dead: {Names(5)}. Cause for 1 of them: no answer came. The last "
                + "connection attempt failed: no process is listening at that address. Cause for 4 of them: no answer "
                + "came. Members in view: 22."),
        }));
    }

    [Test]
    public void Many_joins_at_once_should_be_no_warning()
    {
        JoinMembers(30);

        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.That(
            _logs.Lines.GetSnapshot(clear: true).Select(line => (line.Level, line.Message)),
            Is.EqualTo([(LogLevel.Information, "Suppressed 20 similar messages about MemberJoined.")]));
    }

    [Test]
    public void Advice_for_several_members_should_follow_all_causes_once()
    {
        const string Advice =
            "Check its process, its machine and the network. If it is still running, it will rejoin automatically.";
        MemberLossLog log = Create(left: 22);
        log.Lost(Member(1), $"it did not respond in time. {Advice}");
        log.Lost(Member(2), $"it did not respond in time. {Advice}");
        log.Lost(Member(3), $"it did not respond to other members. {Advice}");
        log.Lost(Member(4), "its process has exited.");
        log.Flush();
        Assert.That(_logs.Lines.GetSnapshot(clear: true).Single().Message, Is.EqualTo(
            $"4 members were declared dead: {Names(4)}. Cause for 1 of them: nothing listens at its address, so its "
            + "process has probably ended. Cause for 1 of them: it did not respond in time. Cause for 1 of them: it "
            + "did not respond to other members. Cause for 1 of them: its process has exited. Check their processes, "
            + "their machines and the network. Members that are still running will rejoin automatically. "
            + "Members in view: 22."));
    }

    [TestCase(DeathText.Silence, 1, DeathText.ClosedPort)]
    [TestCase(DeathText.Hearsay, 1, DeathText.ClosedPort)]
    [TestCase(DeathText.Silence, 2, DeathText.Silence)]
    [TestCase("its process has exited.", 1,
        "its process has exited. The last connection attempt failed: no process is listening at that address.")]
    public void Closed_port_should_replace_only_silence_as_the_cause(string cause, int port, string expected)
    {
        MemberLossLog log = Create(left: 3);
        log.Lost(Member(port), cause);
        log.Flush();
        Assert.That(
            _logs.Lines.GetSnapshot(clear: true).Single().GetStructuredStateValue("Cause"), Is.EqualTo(expected));
    }

    [Test]
    public void Half_of_the_cluster_should_point_to_the_network_until_all_are_back()
    {
        NoticeLog log = JoinMembers(count: 6);
        _left = 3;
        Write(log, ProtocolNoticeKind.MemberDied, 2, 3, 4);
        _time.Advance(TimeSpan.FromSeconds(1));
        Write(log, ProtocolNoticeKind.MemberRefuted, 2);
        _time.Advance(TimeSpan.FromSeconds(1));
        Write(log, ProtocolNoticeKind.MemberRefuted, 3, 4);
        _left = 6;
        _time.Advance(TimeSpan.FromSeconds(1));
        FakeLogRecord[] lines = [.. _logs.Lines.GetSnapshot(clear: true)];
        Assert.That(lines.Select(line => line.Id.Id), Is.EqualTo(new[] { 1023, 1024, 1019, 1027, 1025 }));
        Assert.That(lines[2].Message, Does.EndWith(" is alive. Members in view: 3."));
        Assert.That(lines[3].Message, Does.EndWith(". Members in view: 6."));
    }

    [TestCase("node", 2)]
    [TestCase("node", 12)]
    [TestCase("other", 2)]
    public void Loss_of_half_should_be_over_when_the_last_lost_member_has_a_successor(string name, int port)
    {
        NoticeLog log = JoinMembers(count: 4);
        Write(log, ProtocolNoticeKind.MemberDied, 1, 2);
        Assert.That(ReadHalfLost(log, left: 2), Does.StartWith("2 of 4 members"));
        Write(log, ProtocolNoticeKind.MemberRefuted, 1);
        Assert.That(ReadEvents(left: 3), Has.None.EqualTo(1025));

        Member successor = new(new NodeId(2, 2), name, NodeAddress.Loopback(port), MemberStatus.Alive, 0, []);
        log.Write(new ProtocolNotice(ProtocolNoticeKind.MemberJoined, successor, string.Empty));
        Assert.That(ReadEvents(left: 3), Has.One.EqualTo(1025));
    }

    [Test]
    public void Loss_of_half_should_be_over_when_there_are_as_many_members_as_before()
    {
        NoticeLog log = JoinMembers(count: 4);
        Write(log, ProtocolNoticeKind.MemberDied, 1, 2);
        Assert.That(ReadHalfLost(log, left: 2), Does.StartWith("2 of 4 members"));
        Write(log, ProtocolNoticeKind.MemberJoined, 5);
        Assert.That(ReadEvents(left: 3), Has.None.EqualTo(1025));
        Write(log, ProtocolNoticeKind.MemberJoined, 6);
        Assert.That(ReadEvents(left: 4), Has.One.EqualTo(1025));

        Write(log, ProtocolNoticeKind.MemberRefuted, 1, 2);
        Assert.That(ReadEvents(left: 6), Has.None.EqualTo(1025), "it is over already");
    }

    [Test]
    public void Loss_of_half_should_be_over_when_the_status_counts_no_failed_member()
    {
        NoticeLog log = JoinMembers(count: 4);
        Write(log, ProtocolNoticeKind.MemberDied, 1, 2);
        Assert.That(ReadHalfLost(log, left: 2), Does.StartWith("2 of 4 members"));
        for (int port = 11; port <= 12; port++)
        {
            Member other = new(new NodeId(2, (ulong)port), "other", NodeAddress.Loopback(port), default, 0, []);
            log.Write(new ProtocolNotice(ProtocolNoticeKind.MemberJoined, other, string.Empty));
        }

        Assert.That(ReadEvents(left: 4), Has.None.EqualTo(1025));
        Assert.That(_history.Losses, Has.Count.EqualTo(2));

        Write(log, ProtocolNoticeKind.MemberJoined, 5, 6);
        Assert.That(ReadEvents(left: 6), Has.One.EqualTo(1025));
        Assert.That(_history.Losses, Is.Empty);
    }

    [Test]
    public void Half_lost_again_after_a_replacement_should_be_reported_again()
    {
        NoticeLog log = JoinMembers(count: 4);
        Write(log, ProtocolNoticeKind.MemberDied, 1, 2);
        Assert.That(ReadHalfLost(log, left: 2), Is.Not.Null);
        Write(log, ProtocolNoticeKind.MemberJoined, 5, 6);
        Assert.That(ReadEvents(left: 4), Has.One.EqualTo(1025));
        Write(log, ProtocolNoticeKind.MemberDied, 5, 6);
        Assert.That(ReadHalfLost(log, left: 2), Does.StartWith("2 of 4 members"));
    }

    [Test]
    public void Member_that_answers_at_once_should_be_worth_no_line()
    {
        MemberLossLog log = Create(left: 3);
        log.Suspected(Member(2));
        log.Refuted(Member(2));
        log.Flush();
        Assert.That(_logs.Lines.GetSnapshot(clear: true), Is.Empty);
    }

    [Test]
    public void Half_of_the_cluster_lost_within_seconds_should_be_reported_once()
    {
        NoticeLog log = JoinMembers(count: 10);
        for (int i = 1; i <= 7; i++)
        {
            log.Write(new ProtocolNotice(ProtocolNoticeKind.MemberSuspected, Member(i), string.Empty));
            _time.Advance(TimeSpan.FromSeconds(1));
            _left--;
            log.Write(new ProtocolNotice(ProtocolNoticeKind.MemberDied, Member(i), "no answer came."));
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        FakeLogRecord[] lines = [.. _logs.Lines.GetSnapshot(clear: true).Where(line => line.Id.Id == 1024)];
        Assert.That(lines.Select(line => line.Message), Has.One.StartsWith("5 of 10 members").And.Exactly(1).Items);
    }

    [Test]
    public void Members_replaced_one_by_one_should_not_count_as_half_of_the_cluster()
    {
        NoticeLog log = JoinMembers(count: 3);
        for (int i = 1; i <= 9; i++)
        {
            log.Write(new ProtocolNotice(ProtocolNoticeKind.MemberSuspected, Member(i), string.Empty));
            log.Write(new ProtocolNotice(ProtocolNoticeKind.MemberJoined, Member(i + 3), string.Empty));
            _time.Advance(TimeSpan.FromSeconds(1));
            log.Write(new ProtocolNotice(ProtocolNoticeKind.MemberDied, Member(i), "no answer came."));
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        int[] events = [.. _logs.Lines.GetSnapshot(clear: true).Select(line => line.Id.Id)];
        Assert.That(events, Has.Exactly(9).EqualTo(1011).And.None.EqualTo(1024));
    }

    [Test]
    public void Joins_long_after_a_death_should_not_hide_that_half_of_the_cluster_is_lost()
    {
        NoticeLog log = JoinMembers(count: 4);
        Write(log, ProtocolNoticeKind.MemberDied, 1);
        _time.Advance(TimeSpan.FromSeconds(1));
        _time.Advance(TimeSpan.FromMinutes(1));
        Write(log, ProtocolNoticeKind.MemberJoined, 5, 6);
        _time.Advance(TimeSpan.FromMinutes(1));
        Write(log, ProtocolNoticeKind.MemberDied, 2, 3, 5);
        Assert.That(ReadHalfLost(log, left: 2), Does.StartWith("3 of 5 members"));
    }

    [Test]
    public void Loss_should_be_replaced_by_one_join_at_most()
    {
        NoticeLog log = JoinMembers(count: 6);
        Write(log, ProtocolNoticeKind.MemberDied, 1);
        Write(log, ProtocolNoticeKind.MemberJoined, 7, 8, 9);
        Write(log, ProtocolNoticeKind.MemberDied, 2, 3, 4, 5);
        Assert.That(ReadHalfLost(log, left: 4), Does.StartWith("4 of 8 members"));
    }

    [Test]
    public void Member_that_was_only_suspected_should_not_be_replaced()
    {
        NoticeLog log = JoinMembers(count: 4);
        Write(log, ProtocolNoticeKind.MemberSuspected, 1);
        Write(log, ProtocolNoticeKind.MemberJoined, 5);
        Write(log, ProtocolNoticeKind.MemberRefuted, 1);
        Write(log, ProtocolNoticeKind.MemberDied, 2, 3, 4);
        Assert.That(ReadHalfLost(log, left: 2), Does.StartWith("3 of 5 members"));
    }

    [Test]
    public void Member_that_ended_before_this_node_started_should_be_worth_no_line()
    {
        NoticeLog log = JoinMembers(count: 3);
        log.Write(new ProtocolNotice(ProtocolNoticeKind.MemberSuspected, Member(9), string.Empty));
        _time.Advance(TimeSpan.FromSeconds(1));
        log.Write(new ProtocolNotice(ProtocolNoticeKind.MemberDied, Member(9), "others had no answer."));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(_logs.Lines.GetSnapshot(clear: true), Is.Empty);
    }

    private static Member Member(int number) =>
        new(new NodeId(1, (ulong)number), "node", NodeAddress.Loopback(number), MemberStatus.Dead, 0, []);

    private static void Write(NoticeLog log, ProtocolNoticeKind kind, params int[] members)
    {
        foreach (int member in members)
        {
            log.Write(new ProtocolNotice(kind, Member(member), string.Empty));
        }
    }

    private static string Names(int count) =>
        string.Join(", ", Enumerable.Range(1, count).Select(i => Member(i).ToString()));

    private string? ReadHalfLost(NoticeLog log, int left)
    {
        _left = left;
        log.Flush();
        return _logs.Lines.GetSnapshot(clear: true).SingleOrDefault(line => line.Id.Id == 1024)?.Message;
    }

    /// <summary>Lets the lines be written that wait for others.</summary>
    private int[] ReadEvents(int left)
    {
        _left = left;
        _time.Advance(TimeSpan.FromSeconds(1));
        return [.. _logs.Lines.GetSnapshot(clear: true).Select(line => line.Id.Id)];
    }

    /// <summary>Creates the log of a node that sees some members.</summary>
    private NoticeLog JoinMembers(int count)
    {
        _left = count;
        _history = new MemberHistory(_time, TimeSpan.FromSeconds(5));
        DialProblems dials = new(new OpaqueTransport(new WrappingTransport(new InMemoryNetwork())));
        NoticeLog log = new(_logs.CreateLogger("test"), dials, _time, () => _left, _history);
        for (int i = 1; i <= count; i++)
        {
            log.Write(new ProtocolNotice(ProtocolNoticeKind.MemberJoined, Member(i), string.Empty));
        }

        _logs.Lines.Clear();
        return log;
    }

    private MemberLossLog Create(int left)
    {
        _left = left;
        return new MemberLossLog(
            _logs.CreateLogger("test"),
            _time,
            () => _left,
            address => address.Port == 1 ? DialProblem.ClosedPort : null,
            new MemberHistory(_time, default));
    }
}
