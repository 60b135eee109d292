using NodeGroups.Caching;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Three writes wait, each made at the second of its number.</summary>
internal sealed class PendingWritesTests
{
    [TestCase(0, 0, ExpectedResult = 0)]
    [TestCase(2, 0, ExpectedResult = 2)]
    [TestCase(0, 1, ExpectedResult = 1)]
    [TestCase(1, 3, ExpectedResult = 3)]
    public long Write_should_return_only_if_it_is_confirmed_or_old_enough(long confirmed, int madeBy)
    {
        (PendingWrites writes, Task[] callers) = AddThree();

        writes.Release(confirmed, Seconds(madeBy));

        Assert.That(callers.Count(static caller => caller.IsCompletedSuccessfully), Is.EqualTo(writes.Released));
        return writes.Released;
    }

    [TestCase(0, 0, 0, ExpectedResult = false)]
    [TestCase(1, 1, 3, ExpectedResult = true)]
    [TestCase(1, 2, 3, ExpectedResult = false)]
    [TestCase(1, 2, 1, ExpectedResult = true)]
    [TestCase(2, 3, 3, ExpectedResult = true)]
    public bool Instance_should_keep_up_only_with_every_returned_write_and_unless_it_alone_holds_one_up(long confirmed, long highest, int madeBy)
    {
        (PendingWrites writes, _) = AddThree();
        writes.Release(1, TimeSpan.MinValue);

        return writes.KeepsUp(confirmed, highest, Seconds(madeBy));
    }

    [Test]
    public void Only_the_writes_that_are_old_enough_should_fail()
    {
        (PendingWrites writes, Task[] callers) = AddThree();

        writes.Fail(WriteResult.Backlog, madeBy: Seconds(2));

        Assert.That(callers.Select(static caller => caller.Exception?.InnerException is TimeoutException), Is.EqualTo([true, true, false]));
        Assert.That((writes.Released, writes.FindOldest(Seconds(3))), Is.EqualTo((0L, (long?)3)));
    }

    private static (PendingWrites Writes, Task[] Callers) AddThree()
    {
        PendingWrites writes = new();
        return (writes, [Add(1), Add(2), Add(3)]);

        Task Add(int number)
        {
            WriteWaiter caller = new();
            writes.Add(number, caller, Seconds(number));
            return caller.Task;
        }
    }
}
