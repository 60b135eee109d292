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
    public Task Write_should_warn_if_its_value_does_not_come_back() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            IGroup all = (await cluster.StartAsync("a")).Node.All;
            await WriteAsync<IOrderedEnumerable<int>>(Enumerable.Range(1, 2).Order(), "could not be read back");
            await WriteAsync<Animal>(new Cat(), "could not be read back");
            await WriteAsync(new Basket { Items = { "tea" } }, "'items' is different after deserialization");
            await WriteAsync(new Basket().Close(), "'isClosed' is different after deserialization");
            await WriteAsync<Animal>(new Cat(), "NotSupportedException");
            await WriteAsync(new Stock().Refill(), "'count' is different after deserialization");
            await WriteAsync(new SortedSet<int>([1, 2], Comparer<int>.Create(static (x, y) => y - x)), null);
            await WriteAsync(new Basket(), null);
            await WriteAsync<Figure>(new Circle(1), null);
            await WriteAsync(new Counting(), null);
            await WriteAsync((1, "ü"), null);

            async Task WriteAsync<T>(T value, string? warning)
            {
                string key = $"{cluster.Elapsed}";
                await (await all.GetValuesAsync(ValueMap.Create<T>("m"))).SetAsync(key, value);
                await ExpectAsync<T>(cluster, key, warning);
            }
        });

    private static async Task ExpectAsync<T>(TestCluster cluster, string key, string? warning)
    {
        await cluster.DelayAsync(Seconds(1));
        string[] lines = Array.FindAll(
            cluster.FindEvents(EventIds.ValueUnreadable, EventIds.ValueLacksParameters, EventIds.ValueNotReadBack),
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

    internal sealed record Stock
    {
        public int Count { get; private set; }

        public Stock Refill() => this with { Count = 5 };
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
