using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Strategies;

public sealed class PushStreamTests
{
    [TestCase(20, 3, 0.0, 1UL)]
    [TestCase(20, 3, 0.0, 2UL)]
    [TestCase(20, 3, 0.0, 3UL)]
    [TestCase(50, 6, 0.1, 4UL)]
    [Sweep]
    public void Each_rumor_of_a_stream_should_reach_as_many_as_a_single_one(
        int nodes, int fanout, double loss, ulong seed)
    {
        const int trials = 2_000;
        SpreadResult stream = SpreadModel.Run(new SpreadOptions
        {
            Code = GossipStrategies.Push(Fanout.Constant(fanout)),
            Nodes = nodes,
            Loss = loss,
            Trials = trials,
            Seed = seed,
            Engine = new SpreadEngineOptions
            {
                Repair = false,
                MeanLatency = TimeSpan.FromMilliseconds(1),
                Rumors = 10,
                Interval = 0.5,
            },
        });
        SpreadEstimate single = SpreadEstimate.Push(nodes, nodes, fanout, loss);
        double tolerance = 4 * Math.Sqrt(single.Reliability * (1 - single.Reliability) / trials);
        Assert.That(stream.Trials, Has.Count.EqualTo(10 * trials));
        Assert.That(stream.AllReachedShare, Is.EqualTo(single.Reliability).Within(tolerance));
    }
}
