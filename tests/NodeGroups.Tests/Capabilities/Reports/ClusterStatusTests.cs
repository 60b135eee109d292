using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Reports;

/// <summary>What a node reports of its cluster.</summary>
public sealed class ClusterStatusTests
{
    [Test]
    public async Task Failed_member_should_lead_the_report_until_its_successor_joins()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(3);
        await nodes[2].JoinAsync("orders", cancellationToken: cluster.Token);
        await nodes[0].All.WaitForViewAsync(
            view => view.Members.Any(member => member.Groups.Contains("orders")), cluster.Token);

        ClusterStatus whole = await nodes[0].GetClusterStatusAsync(cluster.Token);
        nodes[2].Abort();
        await nodes[0].All.WaitForViewAsync(view => view.Members.Count == 2, cluster.Token);
        ClusterStatus torn = await nodes[0].GetClusterStatusAsync(cluster.Token);
        Node successor = await cluster.StartAsync("n2");
        await nodes[0].All.WaitForMembersAsync(3, cluster.Token);
        Member reporter = nodes[1].All.View.Find(nodes[0].Id)!;
        ClusterStatus mended = await nodes[1].GetClusterStatusAsync(reporter, cluster.Token);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(whole.Summary, Is.EqualTo("All 3 nodes are up"));
            Assert.That(whole.Members.Select(member => member.Name), Is.EqualTo(new[] { "n0", "n1", "n2" }));
            Assert.That(whole.Members.Select(member => member.Version), Has.All.Match(@"^\d+\.\d+\.\d+"));
            Assert.That(torn.Summary, Is.EqualTo("1 of 3 nodes has failed"));
            Assert.That(torn.Members[0].Id, Is.EqualTo(nodes[2].Id));
            Assert.That(torn.Members[0].Status, Is.EqualTo(MemberStatus.Dead));
            Assert.That(torn.Members[0].Cause, Is.Not.Empty);
            Assert.That(torn.Groups[0], Is.EqualTo(new GroupSummary(GroupName.All, 2, 1, "auto")));
            Assert.That(torn.Groups[^1], Is.EqualTo(new GroupSummary("orders", 0, 1, "auto")));
            Assert.That(mended.Summary, Is.EqualTo("All 3 nodes are up"));
            Assert.That(mended.Reporter, Is.EqualTo(nodes[0].Id));
            Assert.That(mended.Members.Select(member => member.Id), Does.Contain(successor.Id));
        }
    }

    [TestCase(1, 0, 0, "1 node is up, and it is alone")]
    [TestCase(2, 0, 0, "Both nodes are up")]
    [TestCase(12, 0, 0, "All 12 nodes are up")]
    [TestCase(12, 1, 0, "1 of 12 nodes is not responding")]
    [TestCase(12, 3, 0, "3 of 12 nodes are not responding")]
    [TestCase(10, 1, 2, "2 of 12 nodes have failed")]
    public void Summary_should_be_one_sentence(int present, int suspected, int failed, string expected)
    {
        ClusterStatus report = new()
        {
            ClusterId = "default",
            Reporter = new NodeId(0, 1),
            ReporterName = "a",
            ReporterAddress = new NodeAddress("a", 7400),
            PresentCount = present,
            SuspectedCount = suspected,
            FailedCount = failed,
            Members = [],
        };

        Assert.That(report.ToString(), Is.EqualTo(expected));
    }

    [Test]
    public async Task Uptime_should_grow_between_two_answers_of_a_member()
    {
        FakeTimeProvider time = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("a", options => options.TimeProvider = time);
        ClusterStatus first = await node.GetClusterStatusAsync(cluster.Token);
        time.Advance(TimeSpan.FromSeconds(4));
        ClusterStatus later = await node.GetClusterStatusAsync(cluster.Token);

        Assert.That(later.Members[0].Uptime - first.Members[0].Uptime, Is.EqualTo(TimeSpan.FromSeconds(4)));
    }

    [Test]
    public async Task Traffic_should_be_recorded_from_the_first_report_on()
    {
        FakeTimeProvider time = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("a", options => options.TimeProvider = time);
        ClusterStatus first = await node.GetClusterStatusAsync(cluster.Token);
        RpcMethod<int, int> echo = RpcMethod.Create<int, int>("test.echo");
        node.Handle(echo, (number, _, _) => ValueTask.FromResult(number));
        for (int i = 0; i < 10; i++)
        {
            await node.CallAsync(node.Address, echo, i, cancellationToken: cluster.Token);
            await node.GetClusterStatusAsync(cluster.Token);
        }

        time.Advance(TimeSpan.FromSeconds(5));
        time.Advance(TimeSpan.FromSeconds(5));
        ClusterStatus later = await node.GetClusterStatusAsync(cluster.Token);

        Assert.That(first.Traffic, Is.Empty);
        Assert.That(
            later.Traffic.Select(span => span.Age), Is.EqualTo(new[] { TimeSpan.FromSeconds(5), TimeSpan.Zero }));
        Assert.That(later.Traffic[0].CallsPerSecond, Is.EqualTo(4), "ten made and handled, without the library's");
    }

    [TestCase("", "")]
    [TestCase("1.2/7", "It runs 1.2")]
    [TestCase("1.2/7 1.2/7", "Both run 1.2")]
    [TestCase("1.1/7 1.2/7 1.2/7 1.2/7", "3 nodes run 1.2, 1 runs 1.1")]
    [TestCase("1.2/7 1.1/7 /", "1 node runs 1.2, 1 runs 1.1, 1 does not report a version")]
    [TestCase("1.2/7 ", "1 node runs 1.2; 1 has not answered yet")]
    [TestCase(
        "1.2/7 1.2/8  ",
        "2 nodes run 1.2; 1 node uses NodeGroups 8, 1 uses NodeGroups 7; 2 have not answered yet")]
    [TestCase("1.2/7 1.2/8 1.2/8", "All run 1.2; 2 nodes use NodeGroups 8, 1 uses NodeGroups 7")]
    public void Versions_should_be_one_sentence(string versions, string expected)
    {
        NodeStatus?[] members = [.. versions.Split(' ').Select(static text => text.Split('/') is [var own, var library]
            ? new NodeStatus
            {
                Id = default,
                Name = "a",
                Address = default,
                Uptime = default,
                ProcessId = 1,
                RuntimeVersion = string.Empty,
                ApplicationVersion = own,
                Version = library,
                HeapUsedBytes = 0,
                HeapTotalBytes = 0,
                Groups = [],
                Methods = [],
                Totals = new NodeTotals(),
            }
            : null)];

        Assert.That(VersionSummary.Describe(members), Is.EqualTo(expected));
    }

    [Test]
    public async Task Test_message_should_be_confirmed_by_all_other_members()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(4);
        TestMessageResult report = await nodes[1].SendTestMessageAsync(cluster.Token);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(report.Sender, Is.EqualTo(nodes[1].Id));
            Assert.That(report.Receipts.Select(receipt => receipt.Name), Is.EquivalentTo(new[] { "n0", "n2", "n3" }));
            Assert.That(report.Receipts.Select(receipt => receipt.Hops), Has.All.GreaterThan(0));
            Assert.That(report.Missing, Is.Empty);
        }
    }

    [Test]
    public async Task Test_messages_should_be_a_second_apart()
    {
        FakeTimeProvider time = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("a", options => options.TimeProvider = time);
        TestMessageResult alone = await node.SendTestMessageAsync(cluster.Token);
        CallFailedException? early = Assert.ThrowsAsync<CallFailedException>(
            async () => await node.SendTestMessageAsync(cluster.Token));
        time.Advance(TimeSpan.FromSeconds(1));
        TestMessageResult later = await node.SendTestMessageAsync(cluster.Token);

        Assert.That(alone.MemberCount + later.MemberCount, Is.Zero);
        Assert.That(early?.Error.Reason, Is.EqualTo(CallResult.Busy));
    }
}
