using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Streams;

/// <summary>The simulator's time per frame, and its report of publications that wait.</summary>
public sealed class BusyNodeTests
{
    [Test]
    public void A_busy_node_should_handle_frames_one_after_another()
    {
        using StreamCluster cluster = new(2);
        cluster.Nodes[1].Handle("echo", static argument => argument);
        cluster.Nodes[1].TimePerFrame = TimeSpan.FromMilliseconds(10);
        MonotonicTime start = cluster.Simulation.Now;
        List<int> answered = [];
        foreach (int call in Enumerable.Range(0, 100))
        {
            cluster.Nodes[0].Call(cluster.Nodes[1], "echo", onCompleted: _ => answered.Add(call));
        }

        cluster.Run(0.5);
        Assert.That(cluster.Nodes[1].WaitingFrames, Is.InRange(50, 60));
        cluster.Simulation.RunUntil(() => answered.Count == 100, TimeSpan.FromSeconds(1));
        Assert.That(answered, Is.Ordered);
        Assert.That((cluster.Simulation.Now - start).TotalSeconds, Is.InRange(1, 1.1));
    }

    [Test]
    public void A_busy_node_should_keep_its_frames_during_a_pause()
    {
        using StreamCluster cluster = new(2, new SimulationOptions { TimePerFrame = TimeSpan.FromMilliseconds(10) });
        int answered = 0;
        for (int i = 0; i < 20; i++)
        {
            cluster.Nodes[0].Call(cluster.Nodes[1], "unknown", onCompleted: _ => answered++);
        }

        cluster.Run(0.05);
        cluster.Nodes[1].Pause();
        cluster.Run(0.5);
        Assert.That(answered, Is.LessThan(6));
        cluster.Nodes[1].Resume();
        cluster.Run(0.5);
        Assert.That(answered, Is.EqualTo(20));
    }

    [Test]
    public void A_publication_that_waits_should_tell_its_id_later()
    {
        using StreamCluster cluster = new(3);
        List<ulong> numbers = [];
        RumorId last = default;
        for (int i = 0; i < 10_000; i++)
        {
            last = cluster.Nodes[0].All.Gossip("burst", new byte[8], id => numbers.Add(id.Sequence));
        }

        Assert.That(last, Is.Default);
        cluster.Run(10);
        Assert.That(numbers, Has.Count.EqualTo(10_000).And.Ordered);
    }

    [Test]
    public void A_negative_time_per_frame_should_be_refused() => Assert.That(
        static () => new Simulation(1, new SimulationOptions { TimePerFrame = TimeSpan.FromTicks(-1) }),
        Throws.TypeOf<ArgumentOutOfRangeException>());
}
