using System.Text.Json;
using System.Text.Json.Serialization;
using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary>Values whose JSON and type do not match.</summary>
internal sealed partial class ValueShapeTests
{
    [Test]
    public Task Value_should_count_as_missing_only_if_its_type_knows_nothing_of_it() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            IGroup all = (await cluster.StartAsync("a")).Node.All;
            const string missing = "will be treated as missing";
            await ReadAsync<Limit>("""{"mxa":100}""", missing);
            await ReadAsync<Renamed>("""{"max":100}""", missing);
            await ReadAsync<Small>("""{"mxa":100}""", missing);
            await ReadAsync<Small?>("""{"mxa":100}""", missing);
            await ReadAsync<Figure>("""{"kind":"circle","r":1}""", missing);
            await ReadAsync("""{"mxa":100}""", missing, ValueMap.Create("m", Generated.Default.Limit));
            await ReadAsync<Limit>("""{"$ref":"1"}""", missing);
            await ReadAsync<Size>("""{"width":1}""", "Size.Height");
            await ReadAsync<Limit>("{}", "Limit.Max");
            await ReadAsync<Renamed>("""{"maximum":100}""", "Renamed.Unit");
            await ReadAsync<Extended>("""{"mxa":100}""", "Extended.Max");
            await ReadAsync<Figure>("""{"kind":"circle"}""", "Circle.Radius");
            await ReadAsync<Dictionary<string, Limit[]>>("""{"eu":[{"mxa":100}]}""", "Limit.Max");
            await ReadAsync<Limit>("""{"MAX":100,"unit":"s"}""", null);
            await ReadAsync("""{"max":100}""", null, ValueMap.Create("m", Generated.Default.Limit));
            await ReadAsync<Optional>("""{"mxa":100}""", null);
            await ReadAsync<Sparse>("{}", null);
            await ReadAsync<Dictionary<string, int>>("""{"mxa":100}""", null);
            await ReadAsync<JsonElement>("""{"mxa":100}""", null);

            async Task ReadAsync<T>(string json, string? warning, ValueMap<T>? map = null)
            {
                string key = $"{cluster.Elapsed}";
                ISharedValues<JsonElement> raw = await all.GetValuesAsync(ValueMap.Create<JsonElement>("m"));
                ISharedValues<T> typed = await all.GetValuesAsync(map ?? ValueMap.Create<T>("m"));
                for (int writes = warning == missing ? 1 : 2; writes > 0; writes--)
                {
                    await raw.SetAsync(key, JsonElement.Parse(json));
                    Assert.That(typed.TryGetValue(key, out _), Is.EqualTo(warning != missing), $"{typeof(T)} {json}");
                }

                await ExpectAsync<T>(cluster, key, warning);
            }
        });

    [Test]
    public Task Write_should_throw_and_keep_the_old_value_if_readers_could_not_read_the_new_one() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            IGroup all = (await cluster.StartAsync("a")).Node.All;
            ISharedValues<JsonElement> raw = await all.GetValuesAsync(ValueMap.Create<JsonElement>("m"));
            await WriteAsync<IOrderedEnumerable<int>>(Enumerable.Range(1, 2).Order(), isWritten: false);
            await WriteAsync<Animal>(new Cat(), isWritten: false);
            await WriteAsync(new Stock(1) with { Count = -1 }, isWritten: false);
            await WriteAsync(new Basket { Items = { "tea" } }.Close(), isWritten: true);
            await WriteAsync(new SortedSet<int>([1, 2], Comparer<int>.Create(static (x, y) => y - x)), isWritten: true);
            await WriteAsync<Figure>(new Circle(1), isWritten: true);
            await WriteAsync(new Counting(), isWritten: true);
            await WriteAsync((1, "ü"), isWritten: true);

            async Task WriteAsync<T>(T value, bool isWritten)
            {
                await raw.SetAsync("key", JsonElement.Parse("0"));
                ISharedValues<T> values = await all.GetValuesAsync(ValueMap.Create<T>("m"));
                await Assert.ThatAsync(
                    async () => await values.SetAsync("key", value),
                    isWritten ? Throws.Nothing : Throws.TypeOf<NotSupportedException>());
                Assert.That(raw.Entries["key"].ValueKind != JsonValueKind.Number, Is.EqualTo(isWritten), $"{typeof(T)}");
            }
        });

    private static async Task ExpectAsync<T>(TestCluster cluster, string key, string? warning)
    {
        await cluster.DelayAsync(Seconds(1));
        string[] lines = Array.FindAll(
            cluster.FindEvents(EventIds.ValueUnreadable, EventIds.ValueLacksParameters),
            line => line.Contains($" {key} ", StringComparison.Ordinal));
        Assert.That(lines, Has.Length.EqualTo(warning is null ? 0 : 1).And.All.Contains(warning ?? ""), $"{typeof(T)}");
    }

    internal sealed record Limit(int Max);

    internal sealed record Renamed(int Maximum, string Unit);

    internal readonly record struct Small(int Max);

    internal readonly record struct Size(int Width, int Height);

    internal sealed record Optional(int Max = 5);

    internal sealed record Sparse([property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Unit);

    internal sealed record Extended(int Max)
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Rest { get; set; }
    }

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Circle), "circle")]
    internal abstract record Figure;

    internal sealed record Circle(int Radius) : Figure;

    internal abstract record Animal;

    internal sealed record Cat : Animal;

    internal sealed record Basket
    {
        public List<string> Items { get; } = [];

        public bool IsClosed { get; private set; }

        public Basket Close() => this with { IsClosed = true };
    }

    internal sealed record Stock(int Count)
    {
        public int Count { get; init; } = Count >= 0 ? Count : throw new ArgumentOutOfRangeException(nameof(Count));
    }

    internal sealed class Counting
    {
        private int _reads;

        public int Reads
        {
            get => ++_reads;
            set => _reads = value;
        }
    }

    [JsonSerializable(typeof(Limit))]
    internal sealed partial class Generated : JsonSerializerContext;
}
