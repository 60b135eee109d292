using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Membership;

/// <summary>What each of the <see cref="MembershipSettings"/> changes, with values other than its default.</summary>
internal sealed class MembershipEffectTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>The members that the tests play answer no probes, so none may be due.</summary>
    private static readonly MembershipSettings NoProbes =
        new() { ProbeInterval = TimeSpan.FromDays(100), TombstoneRetention = TimeSpan.FromDays(200) };

    [TestCase(1)]
    [TestCase(5)]
    public void Change_should_go_to_as_many_members_at_once_as_the_fanout(int fanout)
    {
        List<double> sent = SpreadOneChange(NoProbes with { GossipFanout = fanout });

        Assert.That(sent.Count(time => time == sent[0]), Is.EqualTo(fanout));
    }

    [TestCase(1)]
    [TestCase(5)]
    public void Change_should_be_sent_as_often_as_the_multiplier_demands(int multiplier)
    {
        List<double> sent = SpreadOneChange(NoProbes with { GossipFanout = 1, RetransmitMultiplier = multiplier });

        Assert.That(sent, Has.Count.EqualTo(3 * multiplier), "log2(7 members + 1) = 3");
    }

    [TestCase(7)]
    [TestCase(300)]
    public void Change_should_be_repeated_after_the_gossip_interval(int milliseconds)
    {
        List<double> sent = SpreadOneChange(
            NoProbes with { GossipFanout = 1, GossipInterval = TimeSpan.FromMilliseconds(milliseconds) });

        Assert.That(sent[1] - sent[0], Is.EqualTo(milliseconds / 1000.0).Within(1).Percent);
    }

    [TestCase(2)]
    [TestCase(20)]
    public void Requests_for_the_table_should_wait_beyond_the_limit_of_an_interval(int limit)
    {
        LoneMachine node = new(NoProbes with { SyncsServedLimit = limit, GossipInterval = TimeSpan.FromSeconds(1) });
        foreach (Member member in Enumerable.Range(2, 50).Select(number => LoneMachine.Record(number)))
        {
            node.Receive(member.ToPeer(), new Sync(IsRequest: true, IsLast: true, [member]));
        }

        node.AdvanceTo(TimeSpan.FromSeconds(0.9));
        Assert.That(CountAnswers(), Is.EqualTo(limit));
        node.AdvanceTo(TimeSpan.FromSeconds(1.1));
        Assert.That(CountAnswers(), Is.EqualTo(2 * limit));

        int CountAnswers() => node.Effects.Sent.Count(sent => sent.Message is Sync { IsRequest: false, IsLast: true });
    }

    [TestCase(2)]
    [TestCase(300)]
    public void Tables_should_be_compared_at_the_sync_interval(int seconds)
    {
        LoneMachine node = WithMembers(NoProbes with { SyncInterval = TimeSpan.FromSeconds(seconds) });

        List<double> sent = TimesOf(node, message => message is Sync, 10 * seconds);

        Assert.That(sent[^1] - sent[^2], Is.EqualTo(seconds).Within(25).Percent);
    }

    [TestCase(20)]
    [TestCase(1500)]
    public void Attempt_to_join_should_be_repeated_after_the_retry_interval(int milliseconds)
    {
        LoneMachine node = new(
            NoProbes with { JoinRetryInterval = TimeSpan.FromMilliseconds(milliseconds) }, NodeAddress.Loopback(2));

        List<double> sent = TimesOf(node, message => message is Sync, 3);

        Assert.That(sent[1] - sent[0], Is.EqualTo(milliseconds / 1000.0).Within(25).Percent);
    }

    [TestCase(2)]
    [TestCase(60)]
    public void Missing_seed_node_should_be_contacted_at_the_rejoin_interval_while_another_runs(int seconds)
    {
        Member other = LoneMachine.Record(2);
        LoneMachine node = new(
            NoProbes with { RejoinInterval = TimeSpan.FromSeconds(seconds) }, NodeAddress.Loopback(9), other.Address);
        node.Receive(other.ToPeer(), new Sync(IsRequest: true, IsLast: true, [other]));

        List<double> sent = TimesOf(node, message => message is Ping, 10 * seconds);

        Assert.That(sent[^1] - sent[^2], Is.InRange(0.75 * seconds, 1.001 * seconds));
    }

    [TestCase(0.6)]
    [TestCase(5)]
    public void Members_should_be_probed_at_the_probe_interval(double seconds)
    {
        MachinePump pump = StartPair(new MembershipSettings { ProbeInterval = TimeSpan.FromSeconds(seconds) });
        int probes = 0;
        pump.Watch = (from, message) => probes += from == 0 && message is Ping ? 1 : 0;

        pump.Run(TimeSpan.FromSeconds(20 * seconds));

        Assert.That(probes, Is.EqualTo(20).Within(1));
    }

    [TestCase(0, 100)]
    [TestCase(1, 100)]
    [TestCase(5, 800)]
    public void Probe_without_an_answer_should_get_its_helpers_after_its_timeout(int helpers, int milliseconds)
    {
        MembershipSettings settings =
            new() { IndirectProbes = helpers, ProbeTimeout = TimeSpan.FromMilliseconds(milliseconds) };
        MachinePump pump = new(8, configure: machine => machine with { Membership = settings });

        // A node is more patient with a member that it has not met, and after a probe that was under way has failed.
        for (int member = 1; member < 8; member++)
        {
            pump.Execute(0, new ReportPeerSignal(pump.PeerOf(member), PeerSignal.Connected));
        }

        pump.Run(TimeSpan.FromSeconds(30.5));
        pump.Down.UnionWith(Enumerable.Range(1, 7));
        List<(ProtocolMessage Message, MonotonicTime At)> sent = [];
        pump.Watch = (_, message) => sent.Add((message, pump.Now));
        Assert.That(pump.RunUntil(() => sent.Exists(one => one.Message is Ping), Limit));
        (ProtocolMessage probe, MonotonicTime start) = sent.Find(one => one.Message is Ping);

        pump.Run(TimeSpan.FromMilliseconds(milliseconds + 10));

        IEnumerable<double> delays = sent
            .Where(one => one.Message is PingRequest request && request.Sequence == ((Ping)probe).Sequence)
            .Select(one => (one.At - start).TotalMilliseconds);
        Assert.That(delays, Is.EqualTo(Enumerable.Repeat((double)milliseconds, helpers)).Within(1));
    }

    [TestCase(2)]
    [TestCase(9)]
    public void Silent_member_should_have_as_many_probe_intervals_to_object_as_the_multiplier(int multiplier)
    {
        MachinePump pump = StartPair(new MembershipSettings { SuspicionMultiplier = multiplier });

        pump.Down.Add(1);

        Assert.That(MeasureSuspicion(pump), Is.EqualTo(multiplier).Within(0.01));
    }

    [TestCase(20)]
    [TestCase(2000)]
    public void Member_that_refuses_connections_should_have_the_confirmed_timeout_to_object(int milliseconds)
    {
        MachinePump pump = StartPair(
            new MembershipSettings { ConfirmedSuspicionTimeout = TimeSpan.FromMilliseconds(milliseconds) });

        pump.Crash(1);

        Assert.That(MeasureSuspicion(pump), Is.EqualTo(milliseconds / 1000.0).Within(0.01));
    }

    private static MachinePump StartPair(MembershipSettings settings)
    {
        MachinePump pump = new(2, configure: machine => machine with { Membership = settings });
        pump.Run(TimeSpan.FromSeconds(30));
        return pump;
    }

    /// <summary>Returns the seconds from the first machine's suspicion to the end of the other member.</summary>
    private static double MeasureSuspicion(MachinePump pump)
    {
        Assert.That(pump.RunUntil(
            () => pump.Machines[0].FindView(GroupName.All)!.Members.Any(one => one.Status == MemberStatus.Suspect),
            Limit));
        MonotonicTime start = pump.Now;
        Assert.That(pump.RunUntil(() => pump.AllSee(1), Limit));
        return (pump.Now - start).TotalSeconds;
    }

    /// <summary>Returns one of seven members, which has nothing left to spread.</summary>
    private static LoneMachine WithMembers(MembershipSettings settings)
    {
        LoneMachine node = new(settings);
        for (int number = 2; number <= 7; number++)
        {
            node.HearItself(LoneMachine.Record(number));
        }

        node.AdvanceTo(Limit);
        node.Effects.Sent.Clear();
        return node;
    }

    private static List<double> SpreadOneChange(MembershipSettings settings)
    {
        LoneMachine node = WithMembers(settings);
        node.HearItself(LoneMachine.Record(2, incarnation: 1));
        return TimesOf(node, message => message is MemberUpdates, 60);
    }

    /// <summary>Runs a machine for some seconds, and returns the second at which it sent each such message.</summary>
    private static List<double> TimesOf(LoneMachine node, Func<ProtocolMessage, bool> isWanted, double seconds)
    {
        List<double> times = [];
        for (MonotonicTime end = node.Now + TimeSpan.FromSeconds(seconds); node.Now < end;)
        {
            int count = node.Effects.Sent.Count(sent => isWanted(sent.Message));
            times.AddRange(Enumerable.Repeat((node.Now - MonotonicTime.Zero).TotalSeconds, count));
            node.Effects.Sent.Clear();
            node.AdvanceTo(
                MonotonicTime.Max(node.Now, MonotonicTime.Min(end, node.Machine.NextDeadline)) - MonotonicTime.Zero);
        }

        return times;
    }
}
