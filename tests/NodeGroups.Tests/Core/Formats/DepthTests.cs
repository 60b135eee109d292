using System.Text.Json;
using System.Text.Json.Serialization;
using NUnit.Framework.Constraints;

namespace NodeGroups.Tests.Values;

/// <summary>A value of as many levels as it has links.</summary>
internal sealed class Link
{
    public Link? Next { get; init; }

    public static Link Chain(int levels)
    {
        Link chain = new();
        for (int i = 1; i < levels; i++)
        {
            chain = new Link { Next = chain };
        }

        return chain;
    }

    public int Count()
    {
        int levels = 0;
        for (Link? link = this; link is not null; link = link.Next)
        {
            levels++;
        }

        return levels;
    }
}

[JsonSerializable(typeof(Link))]
[JsonSerializable(typeof(int))]
internal sealed partial class LinkJson : JsonSerializerContext;

/// <summary>JSON nested deeply.</summary>
internal sealed class DepthTests
{
    private static readonly (JsonSerializerOptions? Options, int Arrives, int Fails)[] s_limits =
    [
        (null, 63, 65),
        (new JsonSerializerOptions(), 63, 65),
        (LinkJson.Default.Options, 63, 65),
        (new JsonSerializerOptions { MaxDepth = 8 }, 7, 9),
        (new JsonSerializerOptions { MaxDepth = 200 }, 199, 201),
        (new JsonSerializerOptions { MaxDepth = 5000, TypeInfoResolver = LinkJson.Default }, 256, 257),
        (new JsonSerializerOptions { MaxDepth = 5000 }, 256, 257),
    ];

    /// <summary>Which of the two comes depends on how the serializer writes the type.</summary>
    private static IResolveConstraint ThrowsTooDeep =>
        Throws.InstanceOf<JsonException>().Or.InstanceOf<InvalidOperationException>();

    [Test]
    public async Task Options_should_limit_the_depth_of_values_and_inform_the_sender()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        using (Assert.EnterMultipleScope())
        {
            foreach ((JsonSerializerOptions? options, int arrives, int fails) in s_limits)
            {
                Topic<Link> topic = Topic.Create<Link>("links", options);
                RpcMethod<Link, int> count = RpcMethod.Create<Link, int>("links.count", options);
                using IDisposable served = node.Handle(count, (link, _, _) => ValueTask.FromResult(link.Count()));
                RemoteCallback<Link, int> callback = node.Callbacks.Create(
                    (link, _, _) => ValueTask.FromResult(link.Count()), count.Request, count.Reply);
                await using ISubscription<Link> heard = node.All.Subscribe(topic);
                await node.All.GossipAsync(topic, Link.Chain(arrives), cluster.Token);
                await using IAsyncEnumerator<Rumor<Link>> read = heard.GetAsyncEnumerator(cluster.Token);
                Assert.That(await read.MoveNextAsync());
                Assert.That(read.Current.Value.Count(), Is.EqualTo(arrives));
                Assert.That(await CallAsync(arrives), Is.EqualTo(arrives));
                Assert.That(await InvokeAsync(arrives), Is.EqualTo(arrives));
                Assert.That(async () => await CallAsync(fails), ThrowsTooDeep);
                Assert.That(async () => await InvokeAsync(fails), ThrowsTooDeep);
                Assert.That(
                    async () => await node.All.GossipAsync(topic, Link.Chain(fails), cluster.Token), ThrowsTooDeep);

                ValueTask<int> CallAsync(int levels) =>
                    node.CallAsync(node.Address, count, Link.Chain(levels), null, cluster.Token);

                ValueTask<int> InvokeAsync(int levels) => node.Callbacks.InvokeAsync(
                    callback, Link.Chain(levels), count.Request, count.Reply, null, cluster.Token);
            }
        }
    }

    [Test]
    public async Task Any_json_should_be_as_deep_as_values_of_a_type()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        RpcMethod<JsonElement, JsonElement> echo = RpcMethod.Json("links.echo");
        node.Handle(echo, (value, _, _) => ValueTask.FromResult(value));
        JsonElement deep = await node.CallAsync(node.Address, echo, Nested(64), null, cluster.Token);
        JsonException? failure = Assert.ThrowsAsync<JsonException>(async () =>
            await node.CallAsync(node.Address, echo, Nested(65), null, cluster.Token));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(deep.GetRawText(), Is.EqualTo(Nested(64).GetRawText()));
            Assert.That(failure!.Message, Does.Contain("deeper than 64 levels"));
        }
    }

    [Test]
    public async Task What_a_group_remembers_should_be_refused_at_the_call_when_members_could_not_read_it()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        TaskCompletionSource<string> ran = new(TaskCreationOptions.RunContinuationsAsynchronously);
        RpcMethod<JsonElement, JsonElement> method = RpcMethod.Json("links.run");
        node.Handle(method, (value, _, _) =>
        {
            ran.TrySetResult(value.GetRawText());
            return ValueTask.FromResult(value);
        });
        node.Catalogue.Offer("links", (_, _) => ValueTask.CompletedTask);
        TimeSpan interval = TimeSpan.FromHours(1);
        ScheduleOptions atOnce = ScheduleOptions.Default with { Delay = TimeSpan.Zero };
        await node.All.ScheduleAsync(interval, method, Nested(28), atOnce, cluster.Token);
        GroupReply<bool> activated = await node.All.ActivateServiceAsync("links", Nested(28), cluster.Token);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(await ran.Task.WaitAsync(cluster.Token), Is.EqualTo(Nested(28).GetRawText()));
            Assert.That(activated.AllReplied);
            Assert.That(
                async () => await node.All.ScheduleAsync(interval, method, Nested(29), atOnce, cluster.Token),
                Throws.InstanceOf<JsonException>().With.Message.Contains("deeper than 28 levels"));
            Assert.That(
                async () => await node.All.ActivateServiceAsync("links", Nested(29), cluster.Token),
                Throws.InstanceOf<JsonException>().With.Message.Contains("deeper than 28 levels"));
        }
    }

    private static JsonElement Nested(int levels)
    {
        string json = new string('[', levels) + new string(']', levels);
        return JsonElement.Parse(json, new JsonDocumentOptions { MaxDepth = levels });
    }
}
