using System.Globalization;
using System.Text;
using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;
using SimulationTests.Hours;

namespace SimulationTests.Starts;

/// <summary>Nodes that start only with more than half of all, as with <c>NodeOptions.MinimumMembers</c>.</summary>
public sealed class MinimumMembersTests
{
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(60);

    /// <summary>Cuts the network in each possible way, from the first message on.</summary>
    [Test]
    public void Two_parts_of_a_network_should_never_both_start([Range(1, 5)] int count)
    {
        for (int cut = 0; cut < 1 << (count - 1); cut++)
        {
            using Simulation simulation = new((ulong)cut + 1);
            DeterministicRandom random = simulation.CreateRandom("delays");
            NodeAddress[] seeds =
                [.. Enumerable.Range(0, count).Select(place => new NodeAddress($"10.0.0.{place}", 7400))];
            List<StartingNode> nodes = [];
            for (int place = 0; place < count; place++)
            {
                simulation.Network.Loss = 1;
                nodes.Add(new StartingNode(
                    simulation.AddNode($"n{place}", own => own with { Seeds = seeds }), (count / 2) + 1));
                simulation.Network.Loss = 0;
                simulation.Network.Partition(
                    [.. simulation.Nodes.Where(node => IsCutOff(node, cut))],
                    [.. simulation.Nodes.Where(node => !IsCutOff(node, cut))]);
                Run(simulation, nodes, random.NextTimeSpan(TimeSpan.Zero, LongestDelay));
            }

            Run(simulation, nodes, TimeSpan.FromSeconds(30));
            Assert.That(
                nodes.Where(node => node.HasStarted),
                Is.EquivalentTo(nodes.GroupBy(node => IsCutOff(node.Node, cut))
                    .Where(part => part.Count() > count / 2).SelectMany(part => part)));

            simulation.Network.Heal();
            Run(simulation, nodes, TimeSpan.FromSeconds(30));
            Assert.That(nodes.Select(node => node.HasStarted), Is.All.True);
        }
    }

    private static bool IsCutOff(SimulatedNode node, int cut) => (cut & (1 << node.Index)) != 0;

    private static void Run(Simulation simulation, List<StartingNode> nodes, TimeSpan duration)
    {
        for (MonotonicTime end = simulation.Now + duration; simulation.Now < end;)
        {
            simulation.Run(TimeSpan.FromSeconds(1));
            nodes.ForEach(node => node.Query(simulation));
        }
    }

    /// <summary>Starts when enough members answer that they see it.</summary>
    private sealed class StartingNode
    {
        private const string Method = "sees";
        private readonly HashSet<NodeId> _seeing;
        private readonly int _minimum;

        public StartingNode(SimulatedNode node, int minimum)
        {
            Node = node;
            _minimum = minimum;
            _seeing = [node.Id];
            node.Handle(Method, id =>
                node.All.View.Contains(NodeId.Parse(Encoding.UTF8.GetString(id.Span), CultureInfo.InvariantCulture))
                    ? "yes"u8.ToArray()
                    : default);
        }

        public SimulatedNode Node { get; }

        public bool HasStarted { get; private set; }

        public void Query(Simulation simulation)
        {
            HasStarted |= Node.HasJoined && _seeing.Count(Node.All.View.Contains) >= _minimum;
            foreach (SimulatedNode other in simulation.Nodes.Where(other =>
                other != Node && Node.HasJoined && Node.All.View.Contains(other.Id) && !_seeing.Contains(other.Id)))
            {
                Node.Call(other, Method, Encoding.UTF8.GetBytes(Node.Id.ToString()), onCompleted: call =>
                {
                    if (call.Text == "yes")
                    {
                        _seeing.Add(other.Id);
                    }
                });
            }
        }
    }
}
