using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Diagnostics;

/// <summary>Which members have failed, and which of them have a successor.</summary>
public sealed class MemberHistoryTests
{
    private FakeTimeProvider _time = new();
    private MemberHistory _history = null!;
    private int _members;

    [SetUp]
    public void Create()
    {
        _time = new FakeTimeProvider();
        _history = new MemberHistory(_time, TimeSpan.FromSeconds(5));
        Record(ProtocolNoticeKind.Began, Create("self", "10.0.0.0"));
    }

    [Test]
    public void Members_found_at_the_start_should_be_no_changes()
    {
        _history = new MemberHistory(_time, TimeSpan.FromSeconds(5));
        Member found = Join("a", "10.0.0.1");
        Record(ProtocolNoticeKind.Joined, Create("self", "10.0.0.0"));
        Join("b", "10.0.0.2");
        Fail(found);

        Assert.That(_history.Changes.Select(change => (change.Number, change.Name, change.Kind)), Is.EqualTo(new[]
        {
            (2L, "a", MemberChangeKind.Failed),
            (1L, "b", MemberChangeKind.Joined),
        }));
    }

    [Test]
    public void Successor_at_the_same_address_should_end_a_loss()
    {
        Member old = Join("a", "10.0.0.1");
        Fail(old);
        Join("b", "10.0.0.2");

        Assert.That(_history.Losses.Select(loss => loss.Member), Is.EqualTo(new[] { old }));

        Join("c", "10.0.0.1");

        Assert.That(_history.Losses, Is.Empty);
    }

    [Test]
    public void Successor_that_comes_before_the_loss_is_known_should_prevent_it()
    {
        Member old = Join("a", "10.0.0.1");
        Record(ProtocolNoticeKind.MemberSuspected, old);
        Join("a", "10.0.0.1");
        Fail(old);

        Assert.That(_history.Losses, Is.Empty);
        Assert.That(_history.Changes[0], Is.EqualTo(new MemberChange(
            4, MemberChangeKind.Failed, old.Id, "a", old.Address, TimeSpan.Zero, "it did not answer.")));
    }

    [Test]
    public void Successor_of_the_same_name_should_end_the_loss_of_the_only_one_with_that_name()
    {
        Fail(Join("orders-0", "10.0.0.1"));
        Join("orders-0", "10.0.0.9");

        Assert.That(_history.Losses, Is.Empty);
    }

    [Test]
    public void Successor_of_the_same_name_should_count_when_it_comes_while_the_old_one_is_silent()
    {
        Member old = Join("orders-0", "10.0.0.1");
        Record(ProtocolNoticeKind.MemberSuspected, old);
        Join("orders-0", "10.0.0.9");
        Fail(old);

        Assert.That(_history.Losses, Is.Empty);
    }

    [Test]
    public void Successor_may_join_before_anybody_misses_the_old_one()
    {
        Member old = Join("orders", "10.0.0.1");
        Join("orders", "10.0.0.2");
        _time.Advance(TimeSpan.FromMinutes(1));
        Join("orders", "10.0.0.3");
        _time.Advance(TimeSpan.FromSeconds(2));
        Record(ProtocolNoticeKind.MemberSuspected, old);
        Fail(old);

        Assert.That(_history.Losses, Is.Empty);
    }

    [Test]
    public void Nodes_of_one_name_should_count_as_failed_until_as_many_are_present_as_before()
    {
        Member[] nodes = [.. Enumerable.Range(1, 4).Select(number => Join("node", $"10.0.0.{number}"))];
        Record(ProtocolNoticeKind.MemberSuspected, nodes[0]);
        Fail(nodes[0]);
        Fail(nodes[1]);
        Assert.That(_history.Losses, Has.Count.EqualTo(2), "those that started together replace none");

        Join("node", "10.0.0.5");
        Assert.That(_history.Losses.Select(loss => loss.Member), Is.EqualTo(new[] { nodes[1] }));

        Record(ProtocolNoticeKind.MemberLeft, nodes[2]);
        Join("node", "10.0.0.6");
        Assert.That(_history.Losses, Has.Count.EqualTo(1), "the new one replaces the one that left");

        Join("other", "10.0.0.7");
        Assert.That(_history.Losses, Has.Count.EqualTo(1));

        Join("node", "10.0.0.8");
        Assert.That(_history.Losses, Is.Empty);
    }

    [Test]
    public void Member_that_returns_after_its_replacement_should_replace_another()
    {
        Member first = Join("node", "10.0.0.1");
        Member second = Join("node", "10.0.0.2");
        Fail(first);
        _time.Advance(TimeSpan.FromSeconds(1));
        Fail(second);
        Join("node", "10.0.0.3");
        Assert.That(_history.Losses.Select(loss => loss.Member), Is.EqualTo(new[] { second }));

        Record(ProtocolNoticeKind.MemberRefuted, first);
        Assert.That(_history.Losses, Is.Empty, "as many are present as before");
    }

    [Test]
    public void Address_of_a_replaced_member_should_be_free_for_the_successor_of_another()
    {
        Member old = Join("a", "10.0.0.1");
        Record(ProtocolNoticeKind.MemberSuspected, old);
        Join("a", "10.0.0.2");
        Fail(old);
        Fail(Join("b", "10.0.0.3"));
        Join("b", "10.0.0.1");

        Assert.That(_history.Losses, Is.Empty);
    }

    [Test]
    public void Late_successor_should_not_wait_for_a_member_that_left_for_good()
    {
        Member old = Join("node", "10.0.0.1");
        Record(ProtocolNoticeKind.MemberLeft, Join("node", "10.0.0.2"));
        _time.Advance(TimeSpan.FromMinutes(6));
        Fail(old);
        Join("node", "10.0.0.3");

        Assert.That(_history.Losses, Is.Empty);
    }

    [Test]
    public void Member_should_count_as_failed_for_an_hour_or_until_it_is_back()
    {
        Member first = Join("a", "10.0.0.1");
        Member second = Join("b", "10.0.0.2");
        Fail(first);
        _time.Advance(TimeSpan.FromMinutes(59));
        Fail(second);
        Assert.That(_history.Losses, Has.Count.EqualTo(2));

        _time.Advance(TimeSpan.FromMinutes(2));
        Assert.That(_history.Losses.Select(loss => loss.Member), Is.EqualTo(new[] { second }));

        Record(ProtocolNoticeKind.MemberRefuted, second);
        Assert.That(_history.Losses, Is.Empty);
        Assert.That(_history.TimeInStatusOf(second.Id), Is.EqualTo(TimeSpan.Zero));
    }

    [Test]
    public void Member_that_left_or_had_ended_before_should_not_count_as_failed()
    {
        Record(ProtocolNoticeKind.MemberLeft, Join("a", "10.0.0.1"));
        Fail(Create("b", "10.0.0.2"));

        Assert.That(_history.Losses, Is.Empty);
        Assert.That(_history.Changes.Select(change => change.Kind),
            Is.EqualTo(new[] { MemberChangeKind.Left, MemberChangeKind.Joined }));
    }

    [Test]
    public void Changes_should_be_the_latest_two_hundred()
    {
        for (int i = 0; i < 250; i++)
        {
            Join($"n{i}", $"10.0.1.{i}");
        }

        Assert.That(_history.Changes, Has.Count.EqualTo(200));
        Assert.That(_history.Changes[0].Name, Is.EqualTo("n249"));
    }

    private Member Join(string name, string host)
    {
        Member member = Create(name, host);
        Record(ProtocolNoticeKind.MemberJoined, member);
        return member;
    }

    private Member Create(string name, string host) => new(
        new NodeId(0, (ulong)++_members), name, new NodeAddress(host, 7400), MemberStatus.Alive, 0, []);

    private void Fail(Member member) => Record(ProtocolNoticeKind.MemberDied, member, "it did not answer.");

    private void Record(ProtocolNoticeKind kind, Member member, string detail = "") =>
        _history.Record(new ProtocolNotice(kind, member, detail));
}
