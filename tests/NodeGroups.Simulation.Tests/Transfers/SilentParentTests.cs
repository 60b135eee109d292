using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Large;

/// <summary>A large payload while a member is silent, but not yet declared dead.</summary>
public sealed class SilentParentTests
{
    private const int Bytes = 1_000_000;
    private const int Seeds = 6;

    [TestCase(5)]
    [TestCase(10)]
    [TestCase(17, Category = SoakAttribute.Categories)]
    [TestCase(50, Category = SoakAttribute.Categories)]
    [Category("Slow")]
    public void Silent_member_should_not_hold_up_the_others(int count)
    {
        double usual = 0;
        double held = 0;
        double most = 0;
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            usual += Spread(seed, count, isOneSilent: false).TotalMilliseconds / Seeds;
            double time = Spread(seed, count, isOneSilent: true).TotalMilliseconds;
            held += time / Seeds;
            most = Math.Max(most, time);
        }

        TestContext.Out.WriteLine($"{count} members: {usual:F1} ms; with a silent one {held:F1}, at most {most:F1}");
        Assert.That(held, Is.LessThanOrEqualTo(5 * usual), "the mean");
        Assert.That(most, Is.LessThanOrEqualTo(8 * usual), "the longest");
    }

    /// <summary>Returns the time until all running members have a payload.</summary>
    private static TimeSpan Spread(ulong seed, int count, bool isOneSilent)
    {
        using LargeCluster cluster = new(seed, count);
        cluster.Simulation.Run(TimeSpan.FromSeconds(20));
        SimulatedNode silent = cluster.Nodes[1 + (int)(seed % (ulong)(count - 1))];
        if (isOneSilent)
        {
            silent.Pause();
        }

        long controls = cluster.Nodes.Sum(n => n.Counters.GossipControlsSent);
        RumorId id = cluster.Publish(0, Bytes);
        cluster.Simulation.RunUntil(
            () => cluster.Nodes.All(n => n.IsPaused || LargeCluster.Has(n, id)), TimeSpan.FromMinutes(1));
        TestContext.Out.WriteLine(
            $"  seed {seed}: {cluster.Elapsed.TotalMilliseconds:F1} ms, "
            + $"{cluster.Nodes.Sum(n => n.Counters.GossipControlsSent) - controls} controls, "
            + $"{cluster.Nodes.Sum(n => n.Counters.ChunksSent)} chunks, "
            + $"{cluster.Nodes.Sum(n => n.Counters.ChunksRedundant)} redundant, "
            + $"origin {cluster.Nodes[0].Counters.ChunkBytesSent / (double)Bytes:F2}");
        return cluster.Elapsed;
    }
}
