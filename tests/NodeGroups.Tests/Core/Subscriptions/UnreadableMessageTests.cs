using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests;

/// <summary>A message that cannot be read costs its subscriber that message: it is counted and named in the log, and
/// the next one comes.</summary>
internal sealed class UnreadableMessageTests
{
    private static IEnumerable<TestCaseData> Topics()
    {
        JsonSerializerOptions converter = new(JsonSerializerOptions.Default) { Converters = { new PickyConverter() } };
        yield return new TestCaseData(Topic.Create<Picky>("picky", converter), nameof(FormatException))
            .SetArgDisplayNames("a converter");
        yield return new TestCaseData(Topic.Create<PickyByConstructor>("picky"), nameof(KeyNotFoundException))
            .SetArgDisplayNames("a constructor");
        yield return new TestCaseData(Topic.Create<PickyBySetter>("picky"), nameof(OutOfMemoryException))
            .SetArgDisplayNames("a setter");
        yield return new TestCaseData(new Topic<Picky>("picky", new PickyFormat()), nameof(OverflowException))
            .SetArgDisplayNames("a format");
    }

    [TestCaseSource(nameof(Topics))]
    public async Task Subscription_should_continue_after_a_message_on_which_user_code_throws<T>(
        Topic<T> topic, string cause)
        where T : IPicky
    {
        Channel<string> lines = Channel.CreateUnbounded<string>();
        using FakeLoggers loggers = new(line => lines.Writer.TryWrite(line));
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha", options => options.LoggerFactory = loggers);
        await using ISubscription<T> subscription = node.All.Subscribe(topic);
        Topic<PlainNumber> sent = Topic.Create<PlainNumber>(topic.Name);
        await node.All.GossipAsync(sent, new PlainNumber(0), cluster.Token);
        await node.All.GossipAsync(sent, new PlainNumber(5), cluster.Token);
        await foreach (Rumor<T> rumor in subscription.WithCancellation(cluster.Token))
        {
            Assert.That(rumor.Value.Number, Is.EqualTo(5));
            break;
        }

        Assert.That((subscription.Unreadable, subscription.Dropped), Is.EqualTo((1, 0)));
        string line = await ReadLineAsync(lines, cluster.Token);
        Assert.That(line, Does.Contain("topic picky from alpha(").And.Contains($"{cause}: "));
    }

    [Test]
    public async Task Subscription_of_another_type_should_log_both_types_and_the_sender_but_not_each_time()
    {
        Channel<string> lines = Channel.CreateUnbounded<string>();
        using FakeLoggers loggers = new(line => lines.Writer.TryWrite(line));
        FakeTimeProvider time = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha", options =>
        {
            options.LoggerFactory = loggers;
            options.TimeProvider = time;
        });
        Topic<string> texts = Topic.Create("prices", TestJson.Default.String);
        Topic<int> numbers = Topic.Create("prices", TestJson.Default.Int32);
        await using ISubscription<int> subscription = node.All.Subscribe(numbers);
        await ReceiveAsync(100);
        string cause = $"topic prices from {node.All.View.Find(node.Id)} (1 so far), because it could not be read "
            + "as Int32. The payload is a JSON string";
        Assert.That(await ReadLineAsync(lines, cluster.Token), Does.Contain(cause));

        time.Advance(TimeSpan.FromSeconds(10));
        await ReceiveAsync(1);
        Assert.That(await ReadLineAsync(lines, cluster.Token), Does.Contain("(101 so far)"), "not one for each");

        async Task ReceiveAsync(int count)
        {
            for (int i = 0; i < count; i++)
            {
                await node.All.GossipAsync(texts, "12", cluster.Token);
            }

            await node.All.GossipAsync(numbers, 12, cluster.Token);
            await foreach (Rumor<int> rumor in subscription.WithCancellation(cluster.Token))
            {
                break;
            }
        }
    }

    /// <summary>Waits for the next line about an unreadable message.</summary>
    private static async Task<string> ReadLineAsync(Channel<string> lines, CancellationToken cancellationToken)
    {
        while (true)
        {
            string line = await lines.Reader.ReadAsync(cancellationToken);
            if (line.Contains("Dropped a message", StringComparison.Ordinal))
            {
                return line;
            }
        }
    }

    internal interface IPicky
    {
        int Number { get; }
    }

    internal sealed record PlainNumber(int Number);

    internal sealed record Picky(int Number) : IPicky;

    internal sealed class PickyByConstructor : IPicky
    {
        [JsonConstructor]
        public PickyByConstructor(int number) =>
            Number = number == 0 ? throw new KeyNotFoundException("zero") : number;

        public int Number { get; }
    }

    internal sealed class PickyBySetter : IPicky
    {
        public int Number
        {
            get;
            set => field = value == 0 ? new byte[int.MaxValue].Length : value;
        }
    }

    private sealed class PickyConverter : JsonConverter<Picky>
    {
        public override Picky Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            int number = JsonElement.ParseValue(ref reader).GetProperty("number").GetInt32();
            return number == 0 ? throw new FormatException("zero") : new Picky(number);
        }

        public override void Write(Utf8JsonWriter writer, Picky value, JsonSerializerOptions options) =>
            throw new NotSupportedException();
    }

    private sealed class PickyFormat : ValueFormat<Picky>
    {
        public override byte[] Write(Picky value) => throw new NotSupportedException();

        public override bool TryRead(ReadOnlyMemory<byte> payload, [MaybeNull] out Picky value)
        {
            value = JsonSerializer.Deserialize<Picky>(payload.Span, JsonSerializerOptions.Web)!;
            return value.Number == 0 ? throw new OverflowException("zero") : true;
        }
    }
}
