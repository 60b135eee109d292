using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Model;

internal sealed class MemberDifferenceTests
{
    [Test]
    public void Differences_should_name_who_has_come_gone_or_changed()
    {
        Member[] before = [LoneMachine.Record(1), LoneMachine.Record(2), LoneMachine.Record(4)];
        Member[] after = [before[1], LoneMachine.Record(3), LoneMachine.Record(4, MemberStatus.Suspect)];
        MemberDifference[] expected = [new(before[0], null), new(null, after[1]), new(before[2], after[2])];

        Assert.That(MemberDifference.Between(before, after), Is.EqualTo(expected));
    }

    [Test]
    public void Applied_differences_should_give_the_later_list([Range(1, 20)] int seed)
    {
        DeterministicRandom random = new((ulong)seed);
        Member[] usual = [.. Enumerable.Range(1, 12).Select(number => LoneMachine.Record(number))];
        Member[] before = Vary();
        Member[] after = Vary();

        Assert.That(MemberDifference.Apply(before, MemberDifference.Between(before, after)), Is.EqualTo(after));

        Member[] Vary() =>
        [
            .. usual.Select((member, index) => random.NextInt32(5) switch
            {
                0 => null,
                1 => member.With(MemberStatus.Suspect),
                2 => LoneMachine.Record(index + 1, port: 100 + random.NextInt32(3)),
                _ => member,
            }).OfType<Member>(),
        ];
    }
}
