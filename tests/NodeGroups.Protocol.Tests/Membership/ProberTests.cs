using NodeGroups.Protocol.Membership;
using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Membership;

internal sealed class ProberTests : IProbeContext
{
    private readonly List<(Peer To, ProtocolMessage Message)> _sent = [];
    private readonly List<(NodeId Target, int Confirmations, int Refusals, bool Hard)> _suspicions = [];
    private readonly List<NodeId> _answered = [];
    private readonly List<NodeId> _silentLinks = [];
    private readonly List<(NodeId Target, TimeSpan RoundTrip)> _measured = [];
    private readonly NodeCounters _counters = new();
    private MemberTable _table = new(99);
    private ConnectedPeers _connected = new();

    MonotonicTime IProbeContext.Now => Now;

    ProcessLag IProbeContext.Lag => Pace;

    private ProcessLag Pace { get; set; }

    private MonotonicTime Now { get; set; }

    [SetUp]
    public void Forget()
    {
        _sent.Clear();
        _suspicions.Clear();
        _answered.Clear();
        _silentLinks.Clear();
        Pace = default;
        _table = new MemberTable(99);
        _connected = new ConnectedPeers();
        Now = MonotonicTime.Zero;
    }

    [Test]
    public void Prober_should_probe_each_member_once_a_round()
    {
        Prober prober = Create(6);
        for (int i = 0; i < 5; i++)
        {
            Tick(prober);
            prober.Receive(_sent[^1].To, new Ack(((Ping)_sent[^1].Message).Sequence, []), this);
        }

        Assert.That(_sent.Select(sent => sent.To.Id.Low), Is.EquivalentTo(new[] { 2UL, 3UL, 4UL, 5UL, 6UL }));
        Assert.That(_answered, Has.Count.EqualTo(5));
    }

    [Test]
    public void Late_node_should_report_silence_to_another_node_and_to_gossip_only_after_its_allowance()
    {
        Prober prober = Create(3);
        Pace = new ProcessLag(Delay: TimeSpan.FromSeconds(0.25), Duration: TimeSpan.FromSeconds(10));
        prober.Receive(LoneMachine.Record(2).ToPeer(), new PingRequest(7, LoneMachine.Id(3), []), this);
        prober.QueryLink(LoneMachine.Record(2), this);

        AdvanceBy(prober, 3.9);
        Assert.That(_sent.Select(static sent => sent.Message), Has.None.TypeOf<Nack>());
        Assert.That(_silentLinks, Is.Empty);

        AdvanceBy(prober, 0.5);
        Assert.That(_sent.Select(static sent => sent.Message), Has.One.TypeOf<Nack>());
        Assert.That(_silentLinks, Is.EqualTo([LoneMachine.Id(2)]));
    }

    [Test]
    public void Query_of_a_link_should_end_with_its_answer_or_a_report_also_after_a_pause_or_a_death()
    {
        Prober prober = Create(3);
        prober.QueryLink(LoneMachine.Record(2), this);
        prober.QueryLink(LoneMachine.Record(3), this);

        prober.Receive(_sent[0].To, new Ack(((Ping)_sent[0].Message).Sequence, []), this);
        prober.Resume(Now);
        prober.Forget(LoneMachine.Id(3));
        Assert.That(_sent, Has.Count.EqualTo(2));
        AdvanceBy(prober, 0.45);

        Assert.That(_silentLinks, Is.EqualTo([LoneMachine.Id(3)]));
        Assert.That(_suspicions, Is.Empty);
    }

    [Test]
    public void Broken_connection_should_repeat_a_helpers_ping_to_that_member_and_no_query_of_a_link()
    {
        Prober prober = Create(4);
        prober.Receive(LoneMachine.Record(2).ToPeer(), new PingRequest(7, LoneMachine.Id(3), []), this);
        prober.QueryLink(LoneMachine.Record(4), this);
        _sent.Clear();

        prober.Investigate(LoneMachine.Record(4), PeerSignal.Reset, this);
        prober.Investigate(LoneMachine.Record(3), PeerSignal.Reset, this);

        Assert.That(_sent.Select(static sent => sent.To.Id), Is.EqualTo([LoneMachine.Id(4), LoneMachine.Id(3)]));
        Assert.That(_sent.Select(static sent => ((Ping)sent.Message).Sequence), Is.EqualTo([2, 1]));
    }

    [Test]
    public void Prober_should_wait_a_period_more_for_the_first_answer_of_a_member_it_has_never_met()
    {
        Prober prober = Create(2, isConnected: false);
        Tick(prober);
        AdvanceBy(prober, 1.9);
        Assert.That(_suspicions, Is.Empty);
        AdvanceBy(prober, 0.2);
        Assert.That(_suspicions.Single().Target, Is.EqualTo(LoneMachine.Id(2)), "but not for ever");
    }

    [Test]
    public void Prober_should_use_helpers_and_then_suspect_when_none_answers()
    {
        Prober prober = Create(6);
        Tick(prober);
        NodeId target = _sent[0].To.Id;
        AdvanceBy(prober, 0.5);
        List<PingRequest> requests = [.. _sent.Select(sent => sent.Message).OfType<PingRequest>()];
        Assert.That(requests, Has.Count.EqualTo(3));
        Assert.That(requests.Select(request => request.Target), Has.All.EqualTo(target));
        Peer helper = _sent.Find(sent => sent.Message is PingRequest).To;
        prober.Receive(helper, new Nack(requests[0].Sequence, false, []), this);
        prober.Receive(helper, new Nack(requests[0].Sequence, false, []), this);
        AdvanceBy(prober, 0.5);
        Assert.That(_suspicions, Is.EqualTo(new[] { (target, 1, 0, false) }));
        Assert.That(prober.LocalHealth, Is.EqualTo(2), "two helpers kept silent");
    }

    [Test]
    public void Prober_in_bad_health_should_probe_rarely_until_an_answer_comes_in_time()
    {
        Prober prober = Create(6);
        prober.OnSelfSuspected();
        prober.OnSelfSuspected();
        Tick(prober);
        AdvanceBy(prober, 0.9);
        prober.Receive(_sent[0].To, new Ack(((Ping)_sent[0].Message).Sequence, []), this);
        Assert.That(prober.LocalHealth, Is.EqualTo(2), "the answer needed the patience");
        Assert.That(_measured, Is.EqualTo(new[] { (_sent[0].To.Id, TimeSpan.FromSeconds(0.9)) }));
        AdvanceBy(prober, 2);
        Assert.That(_sent, Has.Count.EqualTo(1));
        AdvanceBy(prober, 0.2);
        prober.Receive(_sent[1].To, new Ack(((Ping)_sent[1].Message).Sequence, []), this);
        Assert.That(prober.LocalHealth, Is.EqualTo(1));
        AdvanceBy(prober, 2.1);
        Assert.That(_sent, Has.Count.EqualTo(3));
    }

    [TestCase(0, 8)]
    [TestCase(3, 2)]
    public void Prober_should_verify_only_few_suspicions_at_a_time(int troubles, int verified)
    {
        Prober prober = Create(12);
        for (int i = 0; i < troubles; i++)
        {
            prober.OnSelfSuspected();
        }

        for (int i = 2; i <= 12; i++)
        {
            prober.Verify(_table.Find(LoneMachine.Id(i))!, this);
        }

        Assert.That(_sent, Has.Count.EqualTo(verified));
    }

    [Test]
    public void Prober_should_not_suspect_by_a_refusal_that_only_it_has_seen()
    {
        Prober prober = Create(6);
        prober.Investigate(_table.Find(LoneMachine.Id(2))!, PeerSignal.Refused, this);
        Assert.That(_suspicions, Is.Empty);
        (Peer helper, ProtocolMessage request) = _sent.Find(sent => sent.Message is PingRequest);
        prober.Receive(helper, new Ack(((PingRequest)request).Sequence, []), this);
        Assert.That(_answered, Is.EqualTo(new[] { LoneMachine.Id(2) }));
        _sent.Clear();
        prober.Investigate(_table.Find(LoneMachine.Id(2))!, PeerSignal.Refused, this);
        Assert.That(_sent, Is.Empty, "the broken link is no news for a while");
    }

    [Test]
    public void Prober_should_suspect_as_soon_as_a_helper_was_refused_too()
    {
        Prober prober = Create(6);
        prober.Investigate(_table.Find(LoneMachine.Id(2))!, PeerSignal.Refused, this);
        foreach ((Peer to, ProtocolMessage message) in _sent.Where(sent => sent.Message is PingRequest).ToArray())
        {
            prober.Receive(to, new Nack(((PingRequest)message).Sequence, true, []), this);
        }

        NodeId id = LoneMachine.Id(2);
        Assert.That(_suspicions, Is.EqualTo(new[] { (id, 1, 1, true), (id, 2, 2, true), (id, 3, 3, true) }));
    }

    [Test]
    public void Prober_should_replace_a_helper_that_is_gone()
    {
        Prober prober = Create(9);
        prober.Investigate(_table.Find(LoneMachine.Id(2))!, PeerSignal.Refused, this);
        NodeId helper = _sent.Find(sent => sent.Message is PingRequest).To.Id;
        int before = _sent.Count(sent => sent.Message is PingRequest { Target.Low: 2 });
        prober.Investigate(_table.Find(helper)!, PeerSignal.Refused, this);
        Assert.That(_sent.Count(sent => sent.Message is PingRequest { Target.Low: 2 }), Is.InRange(before, before + 1));
        Assert.That(_sent.Select(sent => sent.To.Id), Has.None.EqualTo(LoneMachine.Id(1)));
    }

    [Test]
    public void Helper_should_forward_answers_refusals_and_silence()
    {
        Prober prober = Create(6);
        Peer requester = LoneMachine.Record(3).ToPeer();
        for (uint request = 1; request <= 3; request++)
        {
            prober.Receive(requester, new PingRequest(request, LoneMachine.Id(4), []), this);
        }

        uint[] pings = [.. _sent.Select(sent => ((Ping)sent.Message).Sequence)];
        _sent.Clear();
        prober.Receive(LoneMachine.Record(5).ToPeer(), new Ack(pings[0], []), this);
        Assert.That(_sent, Is.Empty, "only the target can answer");
        prober.Receive(LoneMachine.Record(4).ToPeer(), new Ack(pings[0], []), this);
        Assert.That(_sent.Single().Message, Is.TypeOf<Ack>());
        prober.Investigate(_table.Find(LoneMachine.Id(4))!, PeerSignal.Refused, this);
        Assert.That(_sent.Skip(1).Select(sent => sent.Message), Has.All.InstanceOf<Nack>());
        Assert.That(_sent.Skip(1).Select(sent => ((Nack)sent.Message).Refused), Is.EqualTo(new[] { true, true }));
        prober.Receive(requester, new PingRequest(9, LoneMachine.Id(4), []), this);
        _sent.Clear();
        AdvanceBy(prober, 0.4);
        Assert.That(_sent.Select(sent => sent.Message).OfType<Nack>().Single().Refused, Is.False);
    }

    [Test]
    public void Helper_should_refuse_to_ping_unknown_nodes()
    {
        Prober prober = Create(3);
        prober.Receive(LoneMachine.Record(3).ToPeer(), new PingRequest(1, LoneMachine.Id(77), []), this);
        Assert.That(_sent.Single().Message, Is.TypeOf<Nack>());
    }

    [Test]
    public void Late_answer_should_not_match_a_newer_probe()
    {
        Prober prober = Create(2);
        Tick(prober);
        uint first = ((Ping)_sent[0].Message).Sequence;
        AdvanceBy(prober, 0.5);
        AdvanceBy(prober, 0.6);
        prober.Receive(_sent[0].To, new Ack(first, []), this);
        Assert.That(_answered, Is.Empty);
        Assert.That(_suspicions, Has.Count.EqualTo(1));
    }

    [Test]
    public void Resumed_prober_should_suspect_only_by_probes_from_after_the_pause()
    {
        Prober prober = Create(2);
        Tick(prober);
        Now += TimeSpan.FromSeconds(5);

        prober.Resume(Now);
        AdvanceBy(prober, 0);
        Assert.That(_suspicions, Is.Empty);

        AdvanceBy(prober, 1);
        Assert.That(_suspicions, Has.Count.EqualTo(1));
    }

    void IProbeContext.Send(in Peer to, ProtocolMessage message) => _sent.Add((to, message));

    IReadOnlyList<Member> IProbeContext.Piggyback(NodeId about) => [];

    void IProbeContext.Suspect(NodeId target, int confirmations, int refusals, bool hard, TimeSpan overtime) =>
        _suspicions.Add((target, confirmations, refusals, hard));

    TimeSpan IProbeContext.FindExtendedSuspicionTimeout() => TimeSpan.Zero;

    void IProbeContext.OnDeathConfirmed(NodeId target) => Assert.Fail("No death was reported.");

    void IProbeContext.OnAnswered(NodeId target) => _answered.Add(target);

    void IProbeContext.OnMeasured(NodeId target, TimeSpan roundTrip) => _measured.Add((target, roundTrip));

    void IProbeContext.OnMissed(NodeId target)
    {
    }

    void IProbeContext.OnLinkSilent(NodeId target) => _silentLinks.Add(target);

    private Prober Create(int members, bool isConnected = true)
    {
        for (int i = 1; i <= members; i++)
        {
            _table.Set(LoneMachine.Record(i), Now);
            _connected.OnSignal(LoneMachine.Id(i), isConnected ? PeerSignal.Connected : PeerSignal.None);
        }

        Prober prober = new(
            new MembershipSettings(), LoneMachine.Id(1), _table, _connected, _counters, new DeterministicRandom(1));
        prober.Start(Now);
        return prober;
    }

    private void Tick(Prober prober)
    {
        Now = MonotonicTime.Max(Now, prober.NextDeadline);
        prober.Advance(this);
    }

    private void AdvanceBy(Prober prober, double seconds)
    {
        Now += TimeSpan.FromSeconds(seconds);
        prober.Advance(this);
    }
}
