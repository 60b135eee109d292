using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Json;

/// <summary>The library's own values inside the messages of users.</summary>
internal sealed class IdentityJsonTests
{
    private static readonly NodeId s_node = new(0x1f2e3d4c5b6a7988, 7);
    private static readonly NodeAddress s_address = new("::1", 7400);
    private static readonly GroupName s_group = new("orders");
    private static readonly ScheduleId s_schedule = new(s_node, 4);
    private static readonly RumorId s_rumor = new(s_group, s_node, 17);

    private static readonly Names s_names =
        new(s_node, s_address, s_group, s_schedule, s_rumor, new Peer(s_node, s_address), null);

    private static readonly Member s_member =
        new(s_node, "alpha", s_address, MemberStatus.Suspect, 3, [s_group, "shards"]);

    private static readonly JsonSerializerOptions[] s_ways =
    [
        new(JsonSerializerDefaults.Web) { TypeInfoResolver = new DefaultJsonTypeInfoResolver() },
        new(JsonSerializerDefaults.Web) { TypeInfoResolver = IdentityJson.Default },
        IdentityJson.Default.Options,
    ];

    [TestCaseSource(nameof(s_ways))]
    public void Names_should_arrive_alone_in_records_in_lists_and_as_keys(JsonSerializerOptions options)
    {
        using (Assert.EnterMultipleScope())
        {
            ShouldArrive(s_node);
            ShouldArrive(s_address);
            ShouldArrive(s_group);
            ShouldArrive(s_schedule);
            ShouldArrive(s_rumor);
            ShouldArrive(s_names.Peer);
            ShouldArrive(s_names);
            ShouldArrive(new Names(default, default, default, default, default, default, s_group));
            ShouldArrive(new List<Names> { s_names, s_names });
            ShouldArrive(new Dictionary<NodeId, int> { [s_node] = 1, [NodeId.None] = 2 });
            ShouldArrive(new Dictionary<NodeAddress, int> { [s_address] = 1, [NodeAddress.None] = 2 });
            ShouldArrive(new Dictionary<GroupName, int> { [s_group] = 1, [GroupName.All] = 2 });
            ShouldArrive(new Dictionary<ScheduleId, int> { [s_schedule] = 1 });
            ShouldArrive(new TransferProgress(s_rumor, "blobs", 9, 4, TransferState.Running, IsOutgoing: true));
        }

        void ShouldArrive<T>(T value) => Assert.That(RoundTrip(value, options), Is.EqualTo(value), typeof(T).Name);
    }

    [TestCaseSource(nameof(s_ways))]
    public void A_member_should_arrive_whole(JsonSerializerOptions options)
    {
        Member read = RoundTrip(s_member, options);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(
                (read.Id, read.Name, read.Address, read.Status, read.Incarnation),
                Is.EqualTo((s_node, "alpha", s_address, MemberStatus.Suspect, 3u)));
            Assert.That(read.Groups, Is.EqualTo(s_member.Groups));
            Assert.That(() => Read<Member>("{}", options), Throws.ArgumentNullException);
        }
    }

    [TestCaseSource(nameof(s_ways))]
    public async Task A_status_should_arrive_whole(JsonSerializerOptions options)
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        await node.ScheduleAsync(TimeSpan.FromHours(1), Methods.Count, 1, cluster.Token);
        NodeStatus status = node.GetStatus();
        NodeStatus read = RoundTrip(status, options);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(read.ToString(), Is.EqualTo(status.ToString()));
            Assert.That(read.Groups, Is.EqualTo(status.Groups));
            Assert.That(read.HeldGroups, Is.EqualTo(status.HeldGroups));
            Assert.That(read.Schedules, Is.EqualTo(status.Schedules));
            Assert.That(read.Totals, Is.EqualTo(status.Totals));
        }
    }

    [TestCaseSource(nameof(s_ways))]
    public void Bad_text_should_be_refused(JsonSerializerOptions options)
    {
        using (Assert.EnterMultipleScope())
        {
            ShouldBeRefused<NodeId>("A node ID of 32 hexadecimal digits was expected");
            ShouldBeRefused<NodeAddress>("A node address of the form host:port was expected");
            ShouldBeRefused<GroupName>("A group name was expected");
            ShouldBeRefused<ScheduleId>("The ID of a schedule was expected");
        }

        void ShouldBeRefused<T>(string message)
            where T : notnull
        {
            Assert.That(
                () => Read<T>("\"a b\"", options),
                Throws.InstanceOf<JsonException>().With.Message.Contains(message));
            Assert.That(() => Read<T>("null", options), Throws.InstanceOf<JsonException>());
            Assert.That(() => Read<T>("7", options), Throws.InstanceOf<JsonException>());
            Assert.That(() => Read<T>("{}", options), Throws.InstanceOf<JsonException>());
            Assert.That(
                () => Read<Dictionary<T, int>>("{\"a b\":1}", options),
                Throws.InstanceOf<JsonException>().With.Message.Contains(message));
        }
    }

    [Test]
    public async Task A_schedule_should_be_cancelled_by_a_call_that_names_it()
    {
        RpcMethod<ScheduleId, bool> cancel = RpcMethod.Create<ScheduleId, bool>("jobs.cancel");
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        nodes[1].Handle(cancel, async (id, _, token) =>
            (await nodes[1].All.CancelScheduleAsync(id, token)).Results.All(cancelled => cancelled));
        Schedule schedule = await nodes[0].All.ScheduleAsync(
            TimeSpan.FromHours(1), Methods.Count, 1, cluster.Token);
        bool cancelled = await nodes[0].CallAsync(nodes[1].Address, cancel, schedule.Id, null, cluster.Token);
        CallFailedException? bad = Assert.ThrowsAsync<CallFailedException>(async () => await nodes[0].CallAsync(
            nodes[1].Address, RpcMethod.Create<string, bool>("jobs.cancel"), "nonsense", null, cluster.Token));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(cancelled);
            Assert.That(nodes.SelectMany(node => node.All.Schedules), Is.Empty);
            Assert.That(bad!.Error.Reason, Is.EqualTo(CallResult.BadArgument));
        }
    }

    private static T RoundTrip<T>(T value, JsonSerializerOptions options) =>
        Read<T>(JsonSerializer.Serialize(value, (JsonTypeInfo<T>)options.GetTypeInfo(typeof(T))), options);

    private static T Read<T>(string json, JsonSerializerOptions options) =>
        JsonSerializer.Deserialize(json, (JsonTypeInfo<T>)options.GetTypeInfo(typeof(T)))!;
}
