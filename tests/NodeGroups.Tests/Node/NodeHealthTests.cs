using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Runtime;

namespace NodeGroups.Tests;

/// <summary>Whether a node is ready, and whether it needs a restart.</summary>
public sealed class NodeHealthTests
{
    [Test]
    public async Task Node_should_be_ready_from_its_start_to_its_end_whatever_happens_to_others()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        NodeHealth up = nodes[0].GetHealth();
        nodes[1].Abort();
        await nodes[0].All.WaitForViewAsync(view => view.Members.Count == 1, cluster.Token);
        NodeHealth alone = nodes[0].GetHealth();
        await nodes[0].DisposeAsync();
        NodeHealth ended = nodes[0].GetHealth();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(up, Is.EqualTo(new NodeHealth(true, true, false, "The node is up. Members in view: 2.")));
            Assert.That(alone, Is.EqualTo(
                new NodeHealth(true, true, true, "The node is up, but all other members have failed. Failed "
                    + "members: 1.")));
            Assert.That(ended, Is.EqualTo(new NodeHealth(false, false, false, "The node has stopped.")));
        }
    }

    [Test]
    public async Task Container_node_should_be_live_but_not_ready_before_its_start()
    {
        await using ServiceProvider services = new ServiceCollection()
            .AddNodeGroups(options => options.TransportFactory = new InMemoryNetwork()).BuildServiceProvider();
        INode node = services.GetRequiredService<INode>();

        Assert.That(node.GetHealth(), Is.EqualTo(new NodeHealth(false, true, false, "The node has not started.")));

        await services.StartNodeAsync();

        Assert.That(node.GetHealth().IsReady, Is.True);
    }

    [Test]
    public void Loop_that_stands_still_for_ten_seconds_should_be_found_out()
    {
        FakeTimeProvider time = new();
        List<TaskCompletionSource> markers = [];
        LoopLivenessCheck check = new(markers.Add, time);

        Assert.That(check.IsResponsive(), Is.True);
        time.Advance(TimeSpan.FromSeconds(9));
        Assert.That(check.IsResponsive(), Is.True);
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(check.IsResponsive(), Is.False);
        markers[0].SetResult();
        Assert.That(check.IsResponsive(), Is.True);
        Assert.That(markers, Has.Count.EqualTo(2));
    }
}
