using Microsoft.Extensions.Logging.Testing;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests.Diagnostics;

/// <summary>Log lines name their node.</summary>
internal sealed class NodeLogTests
{
    [Test]
    public async Task Every_line_should_name_its_node_once()
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        using ExpectedLine ofChild = new("Joined the cluster");
        FakeLoggers logs = ofChild.Loggers;
        InMemoryNetwork network = new();
        NodeId alphaId;
        NodeOptions options = new() { Name = "alpha", TransportFactory = network, LoggerFactory = logs };
        options.Processes.Launcher = NodeLaunchers.InProcess();
        await using (Node alpha = await Node.StartAsync(options, safety.Token))
        {
            alphaId = alpha.Id;
            await alpha.JoinAsync("orders", cancellationToken: safety.Token);
            await using NodeProcess child =
                await alpha.SpawnAsync(new NodeProcessOptions { Name = "child" }, safety.Token);
            await ofChild.WrittenAsync(safety.Token);
            await alpha.FlushLogAsync();
        }

        FakeLogRecord[] lines = [.. logs.Lines.GetSnapshot()];
        FakeLogRecord joined = lines.Single(line => line.Id.Id == 1100);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(lines.Select(line => line.Message), Is.All.Match(@"^(alpha|child)\(\w+\): (?!\S+\): )"));
            Assert.That(lines.Count(line => line.Message.StartsWith("child(", StringComparison.Ordinal)), Is.Positive);
            Assert.That(joined.Message, Is.EqualTo($"alpha({alphaId.ToShortString()}): Joined group orders."));
            Assert.That(joined.GetStructuredStateValue("Node"), Is.EqualTo($"alpha({alphaId.ToShortString()})"));
            Assert.That(joined.GetStructuredStateValue("Group"), Is.EqualTo("orders"));
            Assert.That(
                joined.GetStructuredStateValue("{OriginalFormat}"), Is.EqualTo("{Node}: Joined group {Group}."));
        }
    }

    [TestCase(null)]
    [TestCase("localhost")]
    public async Task Start_should_be_logged_with_the_listening_and_the_advertised_address(string? advertise)
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        using FakeLoggers logs = new();
        NodeOptions options = new() { LoggerFactory = logs };
        options.Advertise = advertise is null ? null : new NodeAddress(advertise, 0);
        await using Node node = await Node.StartAsync(options, safety.Token);
        await node.FlushLogAsync();
        string[] lines = [.. logs.Lines.GetSnapshot().Select(line => line.Message)];
        using (Assert.EnterMultipleScope())
        {
            Assert.That(
                lines,
                Has.One.EndsWith($": Listening at 127.0.0.1:{node.Address.Port} in cluster {options.ClusterId}."));
            Assert.That(
                logs.FindEvents(EventIds.Advertised),
                advertise is null
                    ? Is.Empty
                    : Has.One.EndsWith($": Advertising localhost:{node.Address.Port} to other nodes."));
        }
    }

    [Test]
    public async Task Lines_about_joining_and_leaving_members_should_end_with_the_number_in_view()
    {
        using FakeLoggers logs = new();
        using FakeLoggers betaLogs = new();
        await using MemoryCluster cluster = new();
        Node alpha = await cluster.StartAsync("alpha", options => options.LoggerFactory = logs);
        Node beta = await cluster.StartAsync("beta", options => options.LoggerFactory = betaLogs);
        Node gamma = await cluster.StartAsync("gamma");
        await alpha.All.WaitForMembersAsync(3, cluster.Token);
        await gamma.DisposeAsync();
        await alpha.All.WaitForViewAsync(view => view.Members.Count == 2, cluster.Token);
        await alpha.FlushLogAsync();
        await beta.FlushLogAsync();
        using (Assert.EnterMultipleScope())
        {
            Assert.That(
                betaLogs.Lines.GetSnapshot().Single(line => line.Id.Id == 1010).Message,
                Does.EndWith(": Joined the cluster. Members in view: 2."));
            Assert.That(ReadCounts(1016), Is.EqualTo(new[] { "2", "3" }));
            Assert.That(ReadCounts(1017), Is.EqualTo(new[] { "2" }));
        }

        IEnumerable<string?> ReadCounts(int eventId) => logs.Lines.GetSnapshot()
            .Where(line => line.Id.Id == eventId)
            .Select(line => line.Message.Split("Members in view: ")[^1].TrimEnd('.'));
    }

    [Test]
    public async Task Node_that_is_stopped_while_it_joins_should_log_that_it_had_not_joined()
    {
        await using MemoryCluster cluster = new();
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cluster.Token);
        TaskCompletionSource stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using FakeLoggers logs = new(line =>
        {
            if (line.Contains("Listening at", StringComparison.Ordinal))
            {
                stop.Cancel();
            }
            else if (line.Contains("Stopped.", StringComparison.Ordinal))
            {
                stopped.TrySetResult();
            }
        });
        NodeOptions options = cluster.Options("alpha");
        options.Seeds.Add(new NodeAddress("nobody", 7400));
        options.LoggerFactory = logs;
        Assert.ThrowsAsync(
            Is.InstanceOf<OperationCanceledException>(), async () => await Node.StartAsync(options, stop.Token));
        await stopped.Task.WaitAsync(cluster.Token);
        Assert.That(
            logs.Lines.GetSnapshot().Single(line => line.Id.Id == 1003).Message,
            Does.EndWith(": Stopped. The node had not joined a cluster."));
    }
}
