namespace NodeGroups.Tests;

internal sealed class NodeTagsTests
{
    [Test]
    public async Task Tag_should_be_refused_without_a_name_and_after_the_stop()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("one");
        Assert.That(() => node.SetTag(null!, "a"), Throws.ArgumentNullException.With.Property("ParamName").EqualTo("name"));

        await node.DisposeAsync();

        Assert.That(() => node.SetTag("role", "a"), Throws.TypeOf<ObjectDisposedException>());
    }
}
