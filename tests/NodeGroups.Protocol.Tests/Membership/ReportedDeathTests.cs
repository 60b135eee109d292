using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Membership;

/// <summary>When a node believes that a member is dead. The rule is the same at every size.</summary>
[TestFixture(3)]
[TestFixture(60)]
internal sealed class ReportedDeathTests(int others)
{
    private static readonly Peer s_reported = LoneMachine.Record(3).ToPeer();

    [Test]
    public void Report_should_be_a_suspicion_that_the_node_checks()
    {
        LoneMachine node = Create();

        node.Hear(2, LoneMachine.Record(3, MemberStatus.Dead));
        AwaitView(node);

        Assert.That(node.All.Find(s_reported.Id)?.Status, Is.EqualTo(MemberStatus.Suspect));
        Assert.That(
            node.Effects.Sent.Where(sent => sent.To == s_reported).Select(sent => sent.Message),
            Has.One.TypeOf<Ping>());
    }

    [Test]
    public void Report_should_count_when_the_member_refuses_a_connection()
    {
        LoneMachine node = Create();

        node.Hear(2, LoneMachine.Record(3, MemberStatus.Dead));
        node.Execute(new ReportPeerSignal(s_reported, PeerSignal.Refused));
        AwaitView(node);

        Assert.That(node.All.Contains(s_reported.Id), Is.False);
    }

    [TestCase(1.5, true)]
    [TestCase(3.7, false)]
    public void Report_should_count_only_after_the_member_had_time_to_object(double suspectedSeconds, bool isPresent)
    {
        LoneMachine node = Create();
        node.Hear(2, LoneMachine.Record(3, MemberStatus.Suspect));
        node.AdvanceTo(TimeSpan.FromSeconds(suspectedSeconds));

        node.Hear(2, LoneMachine.Record(3, MemberStatus.Dead));
        AwaitView(node);

        Assert.That(node.All.Contains(s_reported.Id), Is.EqualTo(isPresent));
    }

    /// <summary>A large view follows its table a few milliseconds later.</summary>
    private static void AwaitView(LoneMachine node) =>
        node.AdvanceTo(node.Now - MonotonicTime.Zero + TimeSpan.FromMilliseconds(10));

    private LoneMachine Create()
    {
        LoneMachine node = new();
        node.Hear(2, [.. Enumerable.Range(2, others).Select(number => LoneMachine.Record(number))]);
        AwaitView(node);
        node.Effects.Sent.Clear();
        return node;
    }
}
