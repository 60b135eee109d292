namespace NodeGroups.Tests;

/// <summary>Calls whose argument and result are raw bytes.</summary>
internal sealed class BytesCallTests
{
    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> s_reverse =
        RpcMethod.CreateBytes("test.reverse");

    [TestCase(0)]
    [TestCase(3)]
    [TestCase(100_000)]
    public async Task Bytes_should_arrive_unchanged(int length)
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        nodes[1].Handle(s_reverse, static (bytes, _, _) =>
        {
            byte[] copy = bytes.ToArray();
            Array.Reverse(copy);
            return ValueTask.FromResult<ReadOnlyMemory<byte>>(copy);
        });
        byte[] sent = [.. Enumerable.Range(0, length).Select(static i => (byte)i)];

        ReadOnlyMemory<byte> reply = await nodes[0].CallAsync(nodes[1].Address, s_reverse, sent, cluster.Token);

        Assert.That(reply.ToArray(), Is.EqualTo(sent.Reverse()));
    }

    [Test]
    public async Task Schedules_should_refuse_bytes_as_they_store_json()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("a");
        TimeSpan second = TimeSpan.FromSeconds(1);

        Assert.That(
            async () => await node.All.ScheduleAsync(second, s_reverse, new byte[1], cluster.Token),
            Throws.ArgumentException.With.Message.Contains("JSON"));
        Assert.That(
            async () => await node.All.ScheduleGossipAsync(
                second, Topic.CreateBytes("test.blobs"), new byte[1], cluster.Token),
            Throws.ArgumentException.With.Message.Contains("JSON"));
    }
}
