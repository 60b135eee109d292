using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups.Tests.Values;

internal sealed record Crate(string Name, Dimensions Size);

internal sealed record Dimensions(int Width, int Height);

/// <summary>Two names that differ in case alone.</summary>
internal sealed class Twins
{
    public int Id { get; set; }

    public int ID { get; set; }
}

[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(Pair), "pair")]
internal abstract class Shape;

internal sealed class Pair : Shape
{
    public int Id { get; set; }

    public int ID { get; set; }
}

/// <summary>A JSON context without a naming policy: <c>Name</c>, not <c>name</c>.</summary>
[JsonSerializable(typeof(Crate))]
[JsonSerializable(typeof(Twins))]
[JsonSerializable(typeof(Shape))]
[JsonSerializable(typeof(int))]
internal sealed partial class CrateJson : JsonSerializerContext;

/// <summary>Names spelled <c>name</c> by one side and <c>Name</c> by the other.</summary>
internal sealed class SpellingTests
{
    private static readonly Crate s_crate = new("tea", new Dimensions(2, 3));

    [Test]
    public async Task Generated_and_found_metadata_should_read_each_other()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        RpcMethod<Crate, Crate> generated =
            RpcMethod.Create("crates.turn", CrateJson.Default.Crate, CrateJson.Default.Crate);
        RpcMethod<Crate, Crate> found = RpcMethod.Create<Crate, Crate>("crates.turn");
        Crate turned = new("tea", new Dimensions(3, 2));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(await TurnAsync(generated, found), Is.EqualTo(turned));
            Assert.That(await TurnAsync(found, generated), Is.EqualTo(turned));
        }

        async Task<Crate> TurnAsync(RpcMethod<Crate, Crate> served, RpcMethod<Crate, Crate> called)
        {
            using IDisposable serving = node.Handle(served, (crate, _, _) => ValueTask.FromResult(
                crate with { Size = new Dimensions(crate.Size.Height, crate.Size.Width) }));
            return await node.CallAsync(node.Address, called, s_crate, null, cluster.Token);
        }
    }

    [Test]
    public async Task Subscriptions_should_read_both_spellings()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        Topic<Crate> generated = Topic.Create("crates", CrateJson.Default.Crate);
        Topic<Crate> found = Topic.Create<Crate>("crates");
        await using ISubscription<Crate> first = node.All.Subscribe(generated);
        await using ISubscription<Crate> second = node.All.Subscribe(found);
        await node.All.GossipAsync(found, s_crate, cluster.Token);
        await node.All.GossipAsync(generated, s_crate, cluster.Token);
        foreach (ISubscription<Crate> heard in new[] { first, second })
        {
            List<Crate> crates = [];
            await foreach (Rumor<Crate> rumor in heard.WithCancellation(cluster.Token))
            {
                crates.Add(rumor.Value);
                if (crates.Count == 2)
                {
                    break;
                }
            }

            Assert.That(crates, Is.All.EqualTo(s_crate));
        }
    }

    [Test]
    public async Task Callbacks_should_read_both_spellings()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        RemoteCallback<Crate, int> width = node.Callbacks.Create(
            (crate, _, _) => ValueTask.FromResult(crate.Size.Width), CrateJson.Default.Crate, CrateJson.Default.Int32);
        Assert.That(await node.InvokeAsync(width, s_crate, null, cluster.Token), Is.EqualTo(2));
    }

    [Test]
    public async Task Configurations_should_be_read_in_both_spellings()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        Crate? read = null;
        node.Catalogue.Offer("crates", (context, _) =>
        {
            read = context.ReadConfiguration(CrateJson.Default.Crate);
            return ValueTask.CompletedTask;
        });
        JsonElement json = JsonSerializer.SerializeToElement(s_crate, JsonSerializerOptions.Web);
        await node.Local.ActivateServiceAsync("crates", json, cluster.Token);
        Assert.That(read, Is.EqualTo(s_crate));
    }

    [Test]
    public void Options_of_the_application_should_read_both_spellings()
    {
        JsonSerializerOptions[] all =
        [
            new(),
            new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver() },
            new() { TypeInfoResolver = CrateJson.Default },
            new(JsonSerializerDefaults.Web) { PropertyNameCaseInsensitive = false },
        ];
        using (Assert.EnterMultipleScope())
        {
            foreach (JsonSerializerOptions options in all)
            {
                Topic<Crate> topic = Topic.Create<Crate>("crates", options);
                Assert.That(Read(topic, """{"name":"tea","size":{"width":2,"height":3}}"""), Is.EqualTo(s_crate));
                Assert.That(Read(topic, """{"Name":"tea","Size":{"Width":2,"Height":3}}"""), Is.EqualTo(s_crate));
            }
        }
    }

    [Test]
    public void Values_should_be_written_as_declared()
    {
        Topic<Crate> generated = Topic.Create("crates", CrateJson.Default.Crate);
        Topic<Crate> found = Topic.Create<Crate>("crates");
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Write(generated), Is.EqualTo("""{"Name":"tea","Size":{"Width":2,"Height":3}}"""));
            Assert.That(Write(found), Is.EqualTo("""{"name":"tea","size":{"width":2,"height":3}}"""));
        }

        static string Write(Topic<Crate> topic) => Encoding.UTF8.GetString(topic.Format.Write(s_crate));
    }

    [Test]
    public void Names_that_differ_in_case_alone_should_stay_apart()
    {
        Twins twins = Read(Topic.Create("twins", CrateJson.Default.Twins), """{"Id":1,"ID":2}""");
        Topic<Shape> shapes = Topic.Create("shapes", CrateJson.Default.Shape);
        using (Assert.EnterMultipleScope())
        {
            Assert.That((twins.Id, twins.ID), Is.EqualTo((1, 2)));
            for (int i = 0; i < 2; i++)
            {
                Pair pair = (Pair)Read(shapes, """{"kind":"pair","Id":1,"ID":2}""");
                Assert.That((pair.Id, pair.ID), Is.EqualTo((1, 2)));
            }
        }
    }

    [Test]
    public void Metadata_that_the_application_changed_should_be_used_as_it_is()
    {
        JsonSerializerOptions options = new() { TypeInfoResolver = CrateJson.Default };
        JsonTypeInfo<Crate> type = (JsonTypeInfo<Crate>)options.GetTypeInfo(typeof(Crate));
        type.Properties[0].Name = "label";
        Assert.That(Read(Topic.Create("crates", type), """{"label":"tea"}""").Name, Is.EqualTo("tea"));
    }

    private static T Read<T>(Topic<T> topic, string json)
    {
        Assert.That(topic.Format.TryRead(Encoding.UTF8.GetBytes(json), out T? value));
        return value!;
    }
}
