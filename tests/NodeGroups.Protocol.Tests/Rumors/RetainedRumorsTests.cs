using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

internal sealed class RetainedRumorsTests
{
    private static readonly OriginLog s_origin = new(new NodeId(1, 1), 64);

    [Test]
    public void Rumors_should_be_found_by_number_whatever_comes_and_goes([Range(1, 20)] int seed)
    {
        DeterministicRandom random = new((ulong)seed);
        RetainedRumors rumors = new();
        SortedDictionary<ulong, StoredRumor> expected = [];
        ulong top = 1 + (ulong)random.NextInt32(1_000_000);
        for (int i = 0; i < 5_000; i++)
        {
            top += random.NextInt32(500) == 0 ? 100_000 : (ulong)random.NextInt32(3);
            ulong sequence = top - Math.Min(top - 1, (ulong)random.NextInt32(200));
            if (expected.Remove(sequence) || random.NextInt32(3) == 0)
            {
                rumors.Remove(sequence);
            }
            else
            {
                expected.Add(sequence, Create(sequence));
                rumors.Add(expected[sequence]);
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
        StoredRumor[] far = [Create(1), Create(30_000), Create(60_000), Create(long.MaxValue)];
        long before = GC.GetAllocatedBytesForCurrentThread();
        RetainedRumors rumors = new();
        Array.ForEach(far, rumors.Add);
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.That(allocated, Is.LessThan(2_000));
        Assert.That(far.Select(rumor => rumors.Find(rumor.Sequence)), Is.EqualTo(far));
        rumors.Remove(1);
        Assert.That((rumors.Count, rumors.Oldest), Is.EqualTo((3, 30_000UL)));
    }

    private static StoredRumor Create(ulong sequence)
    {
        StoredRumor rumor = new();
        RumorMessage message = new(new GroupName("g"), s_origin.Origin, sequence, 1, RumorKind.Message, "t", default);
        rumor.Set(message, sequence, s_origin, default, MonotonicTime.Zero);
        return rumor;
    }
}
