using NodeGroups.Protocol;
using NodeGroups.Protocol.Calls;

namespace NodeGroups.Tests.Calls;

public sealed class CallNumberWindowTests
{
    private const int Size = 10_000;

    [Test]
    [Sweep]
    public void Window_should_answer_as_a_set_of_all_numbers_does([Range(1, 20)] int seed)
    {
        DeterministicRandom random = new((ulong)seed);
        CallNumberWindow window = new(Size);
        HashSet<ulong> seen = [];
        ulong top = 0;
        for (int i = 0; i < 30_000; i++)
        {
            ulong step = (random.NextUInt64() % 1000) switch
            {
                0 => random.NextUInt64() % (4 * Size),
                < 500 => random.NextUInt64() % 3,
                _ => 0,
            };
            ulong back = random.NextUInt64() % Size;
            ulong number = step > 0 || back >= top ? top + step + 1 : top - back;
            Assert.That(window.TryAdd(number), Is.EqualTo(seen.Add(number)), $"number {number}, top {top}");
            top = Math.Max(top, number);
        }
    }

    [Test]
    public void Window_should_know_each_number_once_when_a_whole_window_comes_backwards()
    {
        CallNumberWindow window = new(Size);
        for (int repetition = 0; repetition < 2; repetition++)
        {
            for (ulong number = 3 * Size; number > 2 * Size; number--)
            {
                Assert.That(window.TryAdd(number), Is.EqualTo(repetition == 0), $"number {number}");
            }
        }
    }

    [Test]
    public void Window_should_not_know_what_is_far_older()
    {
        CallNumberWindow window = new(Size);
        Assert.That(window.TryAdd(10 * Size), Is.True);
        Assert.That(window.TryAdd((9 * Size) + 1), Is.True);
        Assert.That(window.TryAdd(1), Is.Null);
        Assert.That(window.TryAdd(ulong.MaxValue), Is.True);
        Assert.That(window.TryAdd((10 * Size) + 1), Is.Null);
    }
}
