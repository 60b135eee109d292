using NodeGroups.Protocol.Membership;
using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Membership;

/// <summary>Cases in which a node starts a cluster alone although it has other seed nodes.</summary>
internal sealed class SeedStartTests
{
    private static readonly NodeAddress Own = LoneMachine.Record(1).Address;
    private static readonly NodeAddress Other = LoneMachine.Record(2).Address;

    [Test]
    public void Seed_node_should_start_alone_after_five_seconds_and_continue_to_query_the_others()
    {
        LoneMachine node = new(Other, Own);
        node.AdvanceTo(TimeSpan.FromSeconds(4.9));
        Assert.That(node.Effects.JoinedCount, Is.Zero);
        node.AdvanceTo(TimeSpan.FromSeconds(5));
        Assert.That(node.Effects.JoinedCount, Is.EqualTo(1));
        Assert.That(node.Effects.Notices[^1].Kind, Is.EqualTo(ProtocolNoticeKind.StartedAlone));
        node.Effects.Sent.Clear();
        node.AdvanceTo(TimeSpan.FromSeconds(20));
        Assert.That(node.Effects.Sent.Select(sent => sent.To.Address), Has.Member(Other));
    }

    [Test]
    public void Node_that_is_no_seed_should_never_start_alone()
    {
        LoneMachine node = new(Other);
        node.AdvanceTo(TimeSpan.FromHours(1));
        Assert.That(node.Effects.JoinedCount, Is.Zero);
    }

    [TestCase("localhost")]
    [TestCase("127.0.0.2")]
    [TestCase("::1")]
    public void Node_whose_only_seed_is_itself_under_another_name_should_start_at_once(string host)
    {
        NodeAddress seed = new(host, Own.Port);
        LoneMachine node = new(seed);
        node.Execute(new ReportPeerSignal(new Peer(NodeId.None, seed), PeerSignal.Self));
        node.AdvanceTo(TimeSpan.Zero);
        Assert.That(node.Effects.JoinedCount, Is.EqualTo(1));
        Assert.That(node.Effects.Notices[^1].Kind, Is.EqualTo(ProtocolNoticeKind.Began), "there is no other");
    }

    /// <summary>One name can stand for all pods of a service.</summary>
    [Test]
    public void Node_that_a_name_leads_to_should_wait_for_the_others_of_that_name()
    {
        NodeAddress seed = new("orders.shop.svc", 7400);
        LoneMachine node = new(seed);
        node.Execute(new ReportPeerSignal(new Peer(NodeId.None, seed), PeerSignal.Self));
        node.AdvanceTo(TimeSpan.FromSeconds(4.9));
        Assert.That(node.Effects.JoinedCount, Is.Zero);
        node.AdvanceTo(TimeSpan.FromSeconds(5));
        Assert.That(node.Effects.JoinedCount, Is.EqualTo(1));
        node.Effects.Sent.Clear();
        node.AdvanceTo(TimeSpan.FromSeconds(20));
        Assert.That(node.Effects.Sent.Select(sent => sent.To.Address), Has.Member(seed));
    }

    /// <summary>The name server may learn of all nodes at the same time.</summary>
    [Test]
    public void Node_that_a_name_leads_to_late_should_wait_for_the_others_then()
    {
        NodeAddress seed = new("orders.shop.svc", 7400);
        LoneMachine node = new(seed);
        node.AdvanceTo(TimeSpan.FromSeconds(20));
        node.Execute(new ReportPeerSignal(new Peer(NodeId.None, seed), PeerSignal.Self));
        node.AdvanceTo(TimeSpan.FromSeconds(24.9));
        Assert.That(node.Effects.JoinedCount, Is.Zero);
        node.AdvanceTo(TimeSpan.FromSeconds(25));
        Assert.That(node.Effects.JoinedCount, Is.EqualTo(1));
    }

    [Test]
    public void Found_seed_nodes_should_be_contacted_in_turn_a_few_at_a_time()
    {
        LoneMachine node = new(Other);
        node.Effects.Sent.Clear();
        NodeAddress[] found = [.. Enumerable.Range(10, 9).Select(NodeAddress.Loopback)];
        node.Execute(new SetSeeds([Own, .. found]));
        node.Machine.Advance(node.Now, node.Effects);
        Assert.That(node.Effects.Sent, Has.Count.EqualTo(3));
        node.AdvanceTo(TimeSpan.FromSeconds(5));
        Assert.That(node.Effects.Sent.Take(9).Select(sent => sent.To.Address), Is.EquivalentTo(found));
    }

    /// <summary>The seed node belongs to another cluster: a second one of this name would be a mistake.</summary>
    [Test]
    public void Seed_node_that_another_refuses_should_not_start_alone_while_it_does()
    {
        LoneMachine node = new(Other, Own);
        node.Execute(new ReportPeerSignal(new Peer(NodeId.None, Other), PeerSignal.Rejected));
        node.AdvanceTo(TimeSpan.FromSeconds(20));
        Assert.That(node.Effects.JoinedCount, Is.Zero);
        node.Execute(new ReportPeerSignal(new Peer(NodeId.None, Other), PeerSignal.Refused));
        node.AdvanceTo(TimeSpan.FromSeconds(20));
        Assert.That(node.Effects.JoinedCount, Is.EqualTo(1));
    }

    [Test]
    public void Request_of_another_node_should_end_joining_and_be_answered()
    {
        LoneMachine node = new(Other, Own);
        node.Receive(LoneMachine.Record(3).ToPeer(), new Sync(true, true, [LoneMachine.Record(3)]));
        Assert.That(node.Effects.JoinedCount, Is.EqualTo(1));
        Assert.That(node.Effects.AllWhenJoined!.Members, Has.Count.EqualTo(2));
        Assert.That(node.Effects.Sent.Select(sent => sent.Message), Has.Some.Matches<object>(
            message => message is Sync { IsRequest: false }));
    }

    /// <summary>A member never has the address of a name, so it cannot be found by it in the table.</summary>
    [Test]
    public void Seed_node_given_by_name_should_be_sent_the_table_only_when_another_node_answers()
    {
        NodeAddress name = new("orders.shop.svc", 7400);
        LoneMachine node = new(name);
        Peer member = LoneMachine.Record(2).ToPeer();
        node.Receive(member, new Sync(false, true, [LoneMachine.Record(2)]));
        node.Effects.Sent.Clear();
        node.AdvanceTo(TimeSpan.FromSeconds(13));
        Ping question = node.Effects.Sent.Where(sent => sent.To.Address == name)
            .Select(sent => sent.Message).Cast<Ping>().Last();
        node.HearItself(LoneMachine.Record(2, incarnation: 9));
        node.Effects.Sent.Clear();
        node.Receive(member, new Ack(question.Sequence, []));
        Assert.That(node.Effects.Sent, Is.Empty);
        node.Receive(LoneMachine.Record(3).ToPeer(), new Ack(question.Sequence, []));
        Assert.That(node.Effects.Sent.Single().Message, Is.InstanceOf<Sync>());
    }

    [TestCase(4, 2)]
    [TestCase(30, 5)]
    public void Wait_should_be_half_of_the_time_to_join_but_five_seconds_at_most(int joinTimeout, int expected)
    {
        SeedNodes seeds = new(new MachineSettings
        {
            Id = LoneMachine.Id(1),
            Name = "n1",
            Address = Own,
            RandomSeed = 1,
            Seeds = [Own, Other],
            JoinTimeout = TimeSpan.FromSeconds(joinTimeout),
        });
        seeds.Start(MonotonicTime.Zero);
        Assert.That(seeds.StartAloneAt, Is.EqualTo(MonotonicTime.FromOrigin(TimeSpan.FromSeconds(expected))));
    }

    [TestCase(ExpectedResult = 24)]
    [TestCase(PeerSignal.TimedOut, ExpectedResult = 24)]
    [TestCase(PeerSignal.Connected, ExpectedResult = 24)]
    [TestCase(PeerSignal.Connected, PeerSignal.Reset, ExpectedResult = 24)]
    [TestCase(PeerSignal.Refused, PeerSignal.TimedOut, ExpectedResult = 24)]
    [TestCase(PeerSignal.Refused, ExpectedResult = 5)]
    [TestCase(PeerSignal.Reset, ExpectedResult = 5)]
    [TestCase(PeerSignal.TimedOut, PeerSignal.Refused, ExpectedResult = 5)]
    [TestCase(PeerSignal.Self, PeerSignal.TimedOut, ExpectedResult = 5)]
    public double Listed_address_should_delay_the_start_unless_no_node_runs_there(params PeerSignal[] signals)
    {
        NodeAddress name = new("orders.shop.svc", 7400);
        LoneMachine node = new(name, Other, Own);
        node.Execute(new ReportSeedLookUp(IsComplete: true, [name, Own]));
        Array.ForEach(signals, signal => node.Execute(new ReportPeerSignal(new Peer(NodeId.None, name), signal)));
        return FindStart(node);
    }

    [TestCase(2, ExpectedResult = 5)]
    [TestCase(9, ExpectedResult = 9)]
    public double Node_should_start_alone_as_soon_as_a_look_up_finds_no_node(int answeredAt)
    {
        LoneMachine node = new(Other, Own);
        node.Execute(new ReportSeedLookUp(IsComplete: false, []));
        node.AdvanceTo(TimeSpan.FromSeconds(answeredAt));
        Assert.That(node.Effects.JoinedCount, Is.Zero);
        node.Execute(new ReportSeedLookUp(IsComplete: true, []));
        return FindStart(node);
    }

    [Test]
    public void Late_answer_of_a_source_should_not_delay_a_seed_node_beyond_its_time_to_join()
    {
        LoneMachine node = new(Other, Own);
        node.Execute(new ReportSeedLookUp(IsComplete: false, []));
        node.AdvanceTo(TimeSpan.FromSeconds(23));
        node.Execute(new ReportSeedLookUp(IsComplete: true, [Own]));
        node.Execute(new SetSeeds([Own]));
        Assert.That(FindStart(node), Is.EqualTo(24));
    }

    [Test]
    public void Node_that_is_no_seed_should_not_start_alone_after_a_failed_look_up()
    {
        LoneMachine node = new(Other);
        node.Execute(new ReportSeedLookUp(IsComplete: false, []));
        node.AdvanceTo(TimeSpan.FromMinutes(1));
        Assert.That(node.Effects.JoinedCount, Is.Zero);
    }

    [TestCase(8, ExpectedResult = 13)]
    [TestCase(22, ExpectedResult = 24)]
    public double Node_that_was_suspended_should_wait_anew_within_its_time_to_join(int seconds)
    {
        LoneMachine node = new(Other, Own);
        node.Now += TimeSpan.FromSeconds(seconds);
        node.Machine.Advance(node.Now, node.Effects);
        return FindStart(node);
    }

    [TestCase(PeerSignal.Connected, ExpectedResult = 24)]
    [TestCase(PeerSignal.Refused, ExpectedResult = 5)]
    public double Late_node_should_wait_longer_for_a_seed_node_whose_port_is_not_closed(PeerSignal signal)
    {
        LoneMachine node = new(Other, Own);
        node.Machine.Lag = new ProcessLag(Delay: TimeSpan.FromSeconds(1), Duration: TimeSpan.FromSeconds(3));
        node.Execute(new ReportPeerSignal(new Peer(NodeId.None, Other), signal));
        return FindStart(node);
    }

    /// <returns>The second in which the node starts alone.</returns>
    private static double FindStart(LoneMachine node)
    {
        for (TimeSpan at = node.Now - MonotonicTime.Zero; at < TimeSpan.FromMinutes(1); at += TimeSpan.FromSeconds(1))
        {
            node.AdvanceTo(at);
            if (node.Effects.JoinedCount > 0)
            {
                return at.TotalSeconds;
            }
        }

        return double.PositiveInfinity;
    }
}
