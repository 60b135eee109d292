using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Membership;

/// <summary>Nodes of a large cluster compare a hash before their tables.</summary>
internal sealed class TableHashTests
{
    private static readonly Member[] s_others =
        [.. Enumerable.Range(2, 40).Select(number => LoneMachine.Record(number))];

    private static IEnumerable<TestCaseData> Changes =>
    [
        new(LoneMachine.Record(5), false),
        new(LoneMachine.Record(99, MemberStatus.Left), false),
        new(LoneMachine.Record(5, incarnation: 1), true),
        new(LoneMachine.Record(5, MemberStatus.Suspect), true),
        new(LoneMachine.Record(5, MemberStatus.Left, 1), true),
        new(LoneMachine.Record(99), true),
    ];

    [TestCaseSource(nameof(Changes))]
    public void Hash_should_start_an_exchange_only_if_the_present_members_differ(Member change, bool differs)
    {
        // The sender's probes have no time to fail.
        LoneMachine sender = new();
        sender.Hear(2, s_others);
        sender.AdvanceTo(TimeSpan.FromMilliseconds(400));
        TableHash hash = sender.Effects.Sent.Select(sent => sent.Message).OfType<TableHash>().First();
        LoneMachine receiver = new();
        receiver.Hear(2, [.. s_others.Reverse(), change]);
        receiver.Effects.Sent.Clear();

        receiver.Receive(s_others[0].ToPeer(), hash);

        Assert.That(receiver.Effects.Sent.Any(sent => sent.Message is Sync { IsRequest: true }), Is.EqualTo(differs));
    }
}
