using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using NodeGroups.Protocol;
using NodeGroups.Values;

namespace NodeGroups.Tests.Values;

/// <summary>The exception of an application's JSON converter reaches the log with its stack trace.</summary>
internal sealed class ConverterFailureLogTests
{
    private const int MessageUnreadable = 1204;
    private const int HandlerFailed = 1300;
    private const int Refused = 1302;
    private const int ValueUnreadable = 1701;

    private static readonly Type[] s_exceptions = [typeof(KeyNotFoundException), typeof(JsonException)];

    [Test]
    public async Task Handler_should_log_the_exception_of_reading_its_argument(
        [ValueSource(nameof(s_exceptions))] Type type, [Values] bool isGossiped)
    {
        FailingConverter converter = new(type);
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options => options.LoggerFactory = log);
        RpcMethod<Shop, Nothing> method = RpcMethod.Create("shops.open", converter.TypeInfo);
        node.Handle(method, (_, _, _) => ValueTask.CompletedTask);

        if (isGossiped)
        {
            await node.All.GossipCallAsync(method, new Shop());
        }
        else
        {
            await node.All.CallAllAsync(method, new Shop(), null, cluster.Token);
        }

        Assert.That((await log.FirstAsync(Refused)).Exception, Is.SameAs(converter.Failure));
    }

    [Test]
    public async Task Handler_should_not_log_an_argument_of_another_type()
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options => options.LoggerFactory = log);
        node.Handle(Methods.Count, (_, _, _) => ValueTask.CompletedTask);

        GroupReply<Nothing> replies = await node.All.CallAllAsync(
            RpcMethod.Create(Methods.Count.Name, TestJson.Default.String), "text", null, cluster.Token);

        await node.FlushLogAsync();
        Assert.That(replies.Find(node.Id)?.Error?.Reason, Is.EqualTo(CallResult.BadArgument));
        Assert.That(log.Has(Refused), Is.False);
    }

    [Test]
    public async Task Handler_should_log_the_exception_of_writing_its_result()
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options => options.LoggerFactory = log);
        RpcMethod<int, ThrowingGetter> method =
            RpcMethod.Create("shops.find", ThrowingJson.Default.Int32, ThrowingJson.Default.ThrowingGetter);
        node.Handle(method, (_, _, _) => ValueTask.FromResult(new ThrowingGetter { Thrown = "missing key" }));

        await node.All.CallAllAsync(method, 1, null, cluster.Token);

        Assert.That((await log.FirstAsync(HandlerFailed)).Exception?.InnerException, Is.TypeOf<KeyNotFoundException>());
    }

    [Test]
    public async Task Callback_should_log_the_exception_of_its_argument_or_its_handler([Values] bool isArgument)
    {
        FailingConverter converter = new(typeof(KeyNotFoundException));
        JsonTypeInfo<Shop> argument = isArgument
            ? converter.TypeInfo
            : (JsonTypeInfo<Shop>)JsonSerializerOptions.Default.GetTypeInfo(typeof(Shop));
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options => options.LoggerFactory = log);
        RemoteCallback<Shop, int> callback = node.Callbacks.Create(
            (_, _, _) => ValueTask.FromException<int>(converter.Failure), argument, TestJson.Default.Int32);

        Assert.ThrowsAsync<CallFailedException>(async () => await node.Callbacks.InvokeAsync(
            callback, new Shop(), argument, TestJson.Default.Int32, null, cluster.Token));

        AwaitedLog.Line line = await log.FirstAsync(isArgument ? Refused : HandlerFailed);
        Assert.That(line.Exception, Is.SameAs(converter.Failure));
    }

    [TestCaseSource(nameof(s_exceptions))]
    public async Task Subscription_should_log_the_exception_of_reading_a_message(Type type)
    {
        FailingConverter converter = new(type);
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options => options.LoggerFactory = log);
        Topic<Shop> topic = Topic.Create("shops", converter.TypeInfo);
        ISubscription<Shop> subscription = node.All.Subscribe(topic);
        Task reading = subscription.CountAsync().AsTask();

        await node.All.GossipAsync(topic, new Shop(), cluster.Token);

        Assert.That((await log.FirstAsync(MessageUnreadable)).Exception, Is.SameAs(converter.Failure));
        await subscription.DisposeAsync();
        await reading.WaitAsync(cluster.Token);
    }

    [Test]
    public async Task Shared_values_should_log_or_throw_the_exception_of_reading_a_value()
    {
        FailingConverter converter = new(typeof(KeyNotFoundException));
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options => options.LoggerFactory = log);
        ISharedValues<Shop> shops =
            await node.All.GetValuesAsync(ValueMap.Create("shops", converter.TypeInfo), cluster.Token);
        ISharedValues<int> numbers = await node.All.GetValuesAsync(ValueMap.Create<int>("shops"), cluster.Token);

        Exception? thrown = Assert.CatchAsync(async () => await shops.SetAsync("north", new Shop(), cluster.Token));
        await numbers.SetAsync("north", 1, cluster.Token);

        Assert.That(thrown?.InnerException, Is.SameAs(converter.Failure));
        Assert.That(shops.TryGetValue("north", out _), Is.False);
        Assert.That((await log.FirstAsync(ValueUnreadable)).Exception, Is.SameAs(converter.Failure));
    }

    private sealed class Shop;

    private sealed class FailingConverter(Type exception) : JsonConverter<Shop>
    {
        public Exception Failure { get; } = (Exception)Activator.CreateInstance(exception)!;

        public JsonTypeInfo<Shop> TypeInfo =>
            (JsonTypeInfo<Shop>)new JsonSerializerOptions(JsonSerializerOptions.Default) { Converters = { this } }
                .GetTypeInfo(typeof(Shop));

        public override Shop Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw Failure;

        public override void Write(Utf8JsonWriter writer, Shop value, JsonSerializerOptions options) =>
            writer.WriteStringValue("shop");
    }
}
