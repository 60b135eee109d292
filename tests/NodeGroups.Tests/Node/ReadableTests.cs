using NodeGroups.Protocol;

namespace NodeGroups.Tests;

/// <summary>The texts of nodes and groups in logs and debuggers.</summary>
internal sealed class ReadableTests
{
    [Test]
    public async Task Nodes_groups_and_status_should_be_one_line_for_people()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        IGroup group = node.Groups.Put("shards", [node.Address, NodeAddress.Loopback(1)]);
        string self = $"alpha({node.Id.ToShortString()})@alpha:7400";
        NodeStatus status = node.GetStatus() with
        {
            Uptime = new TimeSpan(1, 2, 3, 4, 567),
            HeapUsedBytes = 15_000_000,
            Callbacks = 5,
        };
        using (Assert.EnterMultipleScope())
        {
            Assert.That(node.ToString(), Is.EqualTo(self));
            Assert.That(node.All.ToString(), Is.EqualTo(node.All.View.ToString()).And.EndsWith("(1 members)"));
            Assert.That(group.ToString(), Does.StartWith("shards v").And.EndsWith("(2 members)"));
            Assert.That(status.ToString(), Is.EqualTo(
                $"{self}, process {Environment.ProcessId}, up 1.02:03:04: groups 3, methods {node.Methods.Count}, "
                + "services 0, schedules 0, callbacks 5, children 0, heap 14 MiB"));
            node.Groups.Delete("shards");
            Assert.That(group.ToString(), Is.EqualTo("shards (unknown to this node)"));
        }
    }

    [Test]
    public void View_change_should_name_a_few_members_of_each_kind()
    {
        Member[] members = [.. Enumerable.Range(1, 7).Select(port =>
            new Member(default, "", NodeAddress.Loopback(port), MemberStatus.Alive, 0, []))];
        GroupView view = new("orders", 3, members);
        GroupViewChange change = new(view, members, [members[0]], [members[1], members[2]]);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(new GroupViewChange(view, [], [], []).ToString(), Is.EqualTo("orders v3 (7 members)"));
            Assert.That(change.ToString(), Is.EqualTo(
                "orders v3 (7 members), joined: 127.0.0.1:1, 127.0.0.1:2, 127.0.0.1:3, 127.0.0.1:4, 127.0.0.1:5 "
                + "and 2 more, left: 127.0.0.1:1, failed: 127.0.0.1:2, 127.0.0.1:3"));
        }
    }
}
