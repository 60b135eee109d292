using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Membership;

/// <summary>Records of a member from others, and from itself.</summary>
internal sealed class HearsayTests
{
    private const uint Far = 3_000_000;
    private static readonly Peer There = LoneMachine.Record(3).ToPeer();

    [Test]
    public void Member_should_be_believed_about_itself_however_often_its_groups_changed_meanwhile()
    {
        LoneMachine node = new();
        node.Hear(2, LoneMachine.Record(2), LoneMachine.Record(3));
        node.HearOfKill(2, 3);
        node.Effects.Sent.Clear();
        node.Hear(2, LoneMachine.Record(3, incarnation: Far));
        Assert.That(node.All.Contains(There.Id), Is.False, "hearsay of an absurd step");
        Assert.That(node.Effects.Sent.Where(sent => sent.To == There).Select(sent => sent.Message),
            Has.One.TypeOf<Sync>(), "so it is asked");
        node.Receive(There, new Sync(false, true, [LoneMachine.Record(3, incarnation: Far)]));
        Assert.That(node.All.Contains(There.Id), Is.True);
        node.Receive(There, new Sync(false, true, [LoneMachine.Record(3, incarnation: uint.MaxValue)]));
        Assert.That(node.All.Find(There.Id)!.Incarnation, Is.EqualTo(Far), "no room for a refutation");
    }

    [Test]
    public void Accusation_that_was_refuted_should_be_answered_once_a_period()
    {
        LoneMachine node = new();
        node.Hear(2, LoneMachine.Record(2), LoneMachine.Record(3), LoneMachine.Record(1, MemberStatus.Dead, 4));
        node.Effects.Sent.Clear();
        for (int i = 0; i < 3; i++)
        {
            node.Hear(3, LoneMachine.Record(1, MemberStatus.Dead, 4));
        }

        MemberUpdates answer = (MemberUpdates)node.Effects.Sent.Single(sent => sent.To == There).Message;
        Assert.That(answer.Updates.Single().Incarnation, Is.EqualTo(5));
    }

    [Test]
    public void Member_that_missed_an_objection_should_learn_it_from_the_member_it_queries()
    {
        LoneMachine node = new();
        node.Hear(2, LoneMachine.Record(2), LoneMachine.Record(3, incarnation: 5));
        node.Effects.Sent.Clear();
        Member suspected = LoneMachine.Record(3, MemberStatus.Suspect, 4);
        node.Hear(2, suspected);
        Assert.That(node.Effects.Sent, Is.Empty, "the objection is on its way, too");
        for (int i = 0; i < 3; i++)
        {
            node.Receive(LoneMachine.Record(2).ToPeer(), new PingRequest(1, There.Id, [suspected]));
        }

        Assert.That(Corrections(), Is.EqualTo(new[] { 5 }));
        node.AdvanceTo(TimeSpan.FromSeconds(2));
        node.Effects.Sent.Clear();
        node.Hear(2, LoneMachine.Record(3, MemberStatus.Dead, 4));
        Assert.That(Corrections(), Is.EqualTo(new[] { 5 }));

        uint[] Corrections() => [.. node.Effects.Sent.Where(sent => sent.To.Id == LoneMachine.Id(2))
            .Select(sent => sent.Message).OfType<MemberUpdates>().Select(sent => sent.Updates.Single().Incarnation)];
    }

    [Test]
    public void Table_that_has_a_departed_member_should_be_corrected_and_history_not_recorded()
    {
        LoneMachine node = new();
        node.Hear(2, LoneMachine.Record(2), LoneMachine.Record(3), LoneMachine.Record(4));
        node.Hear(2, LoneMachine.Record(4, MemberStatus.Left, 1));
        node.Effects.Sent.Clear();
        node.Receive(There, new Sync(
            true, true, [LoneMachine.Record(3), LoneMachine.Record(4), LoneMachine.Record(5, MemberStatus.Dead)]));
        ProtocolMessage[] answers = [.. node.Effects.Sent.Where(sent => sent.To == There).Select(sent => sent.Message)];
        Assert.That(((MemberUpdates)answers[0]).Updates.Single().Status, Is.EqualTo(MemberStatus.Left));
        Assert.That(
            ((Sync)answers[1]).Updates.Select(record => record.Id.Low), Is.EquivalentTo(new[] { 1UL, 2UL, 3UL }));
        Assert.That(node.Machine.TableSizes["members"], Is.EqualTo(4), "the fifth ended before anybody here knew it");
    }

    [Test]
    public void Lost_members_should_be_named_to_joining_nodes_and_searched_by_them()
    {
        LoneMachine node = new();
        node.Hear(2, LoneMachine.Record(2), LoneMachine.Record(3));
        node.HearOfKill(2, 3);
        node.AdvanceTo(TimeSpan.FromSeconds(1));
        node.Effects.Sent.Clear();
        node.Receive(LoneMachine.Record(2).ToPeer(), new Sync(true, true, [LoneMachine.Record(2)]));
        LostMembers lost = node.Effects.Sent.Select(sent => sent.Message).OfType<LostMembers>().Single();
        Assert.That(lost.Members, Is.EqualTo(new[] { new LostMember(There.Address, TimeSpan.FromSeconds(1)) }));

        LoneMachine newcomer = new();
        newcomer.Receive(LoneMachine.Record(2).ToPeer(), lost);
        newcomer.AdvanceTo(TimeSpan.FromSeconds(30));
        Assert.That(newcomer.Effects.Sent.Select(sent => sent.To), Has.Member(new Peer(NodeId.None, There.Address)));
    }
}
