using NodeGroups.Protocol.Membership;
using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Membership;

internal sealed class SeedSearchTests
{
    private static readonly NodeAddress Name = new("orders-0.orders", 7400);

    [TestCase(1, false, false, 75)]
    [TestCase(2, false, false, 0)]
    [TestCase(1, true, false, 0)]
    [TestCase(1, false, true, 0)]
    public void Search_should_be_continued_by_one_member_and_only_without_any_seed_node(
        int self, bool isAnotherPresent, bool isRefusing, int attemptsPerMinute)
    {
        MachineSettings settings = new()
        {
            Id = LoneMachine.Id(self),
            Name = "self",
            Address = LoneMachine.Record(self).Address,
            RandomSeed = 1,
            Seeds = isAnotherPresent ? [Name, LoneMachine.Record(2).Address] : [Name],
        };
        MemberTable table = new(99);
        table.Set(LoneMachine.Record(1), MonotonicTime.Zero);
        table.Set(LoneMachine.Record(2), MonotonicTime.Zero);
        SeedNodes seeds = new(settings);
        SeedSearch search = new(settings, seeds, new DeterministicRandom(1));

        seeds.OnAnswered(0, LoneMachine.Id(3));
        search.OnGone(LoneMachine.Record(3), table, MonotonicTime.Zero);
        Assert.That(CountUntil(minute: 1), Is.EqualTo(150));

        seeds.OnSignal(Name, isRefusing ? PeerSignal.Rejected : PeerSignal.Refused, search.NextAttempt);
        CountUntil(minute: 6);
        Assert.That(CountUntil(minute: 7), Is.EqualTo(attemptsPerMinute));

        // A search that nothing needs must not keep waking the node.
        search.Resume(table, MonotonicTime.Zero + TimeSpan.FromMinutes(7));
        Assert.That(search.NextAttempt.IsNever, Is.EqualTo(attemptsPerMinute == 0));

        int CountUntil(int minute)
        {
            int count = 0;
            while (search.NextAttempt < MonotonicTime.Zero + TimeSpan.FromMinutes(minute))
            {
                count += search.TakeTargets(table, search.NextAttempt).Count;
            }

            return count;
        }
    }
}
