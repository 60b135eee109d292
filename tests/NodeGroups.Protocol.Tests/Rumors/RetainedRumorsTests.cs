using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

[NonParallelizable]
internal sealed class RetainedRumorsTests
{
    private static readonly OriginLog s_origin = new(new NodeId(1, 1), 64);

    [Test]
    public void Rumors_should_be_found_by_number_whatever_comes_and_goes([Range(1, 20)] int seed)
    {
        DeterministicRandom random = new((ulong)seed);
        RetainedRumors rumors = new();
        SortedDictionary<ulong, StoredRun> expected = [];
        ulong top = 1 + (ulong)random.NextInt32(1_000_000);
        for (int i = 0; i < 5_000; i++)
        {
            top += random.NextInt32(500) == 0 ? 100_000 : (ulong)random.NextInt32(3);
            ulong sequence = top - Math.Min(top - 1, (ulong)random.NextInt32(200));
            if (expected.TryGetValue(sequence, out StoredRun? run))
            {
                int count = 1 + random.NextInt32(run.Count);
                NumbersOf(run, count).ForEach(number => expected.Remove(number));
                rumors.Remove(run, count);
                run.RemoveFirst(count);
            }
            else
            {
                int count = Enumerable.Range(0, 1 + random.NextInt32(5))
                    .TakeWhile(offset => !expected.ContainsKey(sequence + (ulong)offset)).Count();
                run = Create(sequence, count);
                NumbersOf(run, count).ForEach(number => expected.Add(number, run));
                rumors.Add(run);
            }

            Assert.That(rumors.Count, Is.EqualTo(expected.Count));
            Assert.That(rumors.Oldest, Is.EqualTo(expected.Keys.FirstOrDefault()));
            Assert.That(rumors.Find(sequence), Is.SameAs(expected.GetValueOrDefault(sequence)));
        }

        Assert.That(expected.All(one => rumors.Find(one.Key) == one.Value), Is.True);
        Assert.That(rumors.Find(top + 1), Is.Null);
    }

    [Test]
    public void Rumors_far_apart_should_take_little_memory()
    {
        StoredRun[] far = [Create(1), Create(30_000), Create(60_000), Create(long.MaxValue)];
        long before = GC.GetAllocatedBytesForCurrentThread();
        RetainedRumors rumors = new();
        Array.ForEach(far, rumors.Add);
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.That(allocated, Is.LessThan(2_000));
        Assert.That(far.Select(rumor => rumors.Find(rumor.Sequence)), Is.EqualTo(far));
        rumors.Remove(far[0], 1);
        Assert.That((rumors.Count, rumors.Oldest), Is.EqualTo((3, 30_000UL)));
    }

    private static List<ulong> NumbersOf(StoredRun run, int count) =>
        [.. Enumerable.Range(0, count).Select(offset => run.Sequence + (ulong)offset)];

    private static StoredRun Create(ulong sequence, int count = 1)
    {
        StoredRun run = new();
        run.Set(GossipProbe.Rumor(1, sequence), sequence, s_origin, default, MonotonicTime.Zero);
        run.SetPayloads(count, default, block: null);
        return run;
    }
}
