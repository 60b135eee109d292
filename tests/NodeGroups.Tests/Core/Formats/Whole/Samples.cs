using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace NodeGroups.Tests.Values.Whole;

#pragma warning disable CA1051, CA1852, SA1401
internal class Order
{
    public int Id { get; private set; }

    public List<string> Items { get; } = ["default"];

    public Dictionary<string, int> Stock { get; } = new(StringComparer.OrdinalIgnoreCase);

    public static Order Create(int id, params string[] items)
    {
        Order order = new() { Id = id, Stock = { ["Tea"] = 2 } };
        order.Items.Clear();
        order.Items.AddRange(items);
        return order;
    }
}

internal record Animal(string Name);

internal sealed record Dog(string Name, string Breed) : Animal(Name);

internal sealed record Stray(string Name) : Animal(Name);

internal class Tariff
{
    public int Percent { get; set; }

    public virtual int Apply(int price) => price - (price * Percent / 100);

    internal sealed class Free : Tariff
    {
        public override int Apply(int price) => 0;
    }
}

internal sealed class HalfPrice : Tariff
{
    public HalfPrice() => Percent = 50;

    [JsonIgnore]
    public int Seen { get; init; }

    public override string ToString() => "half";
}

internal sealed record Discounted(int Id, decimal? Discount);


internal sealed class Outcome(int code)
{
    public static List<string> None { get; } = [];

    public int Code => code;

    public List<string> Errors { get; } = None;
}

internal sealed class Observed
{
    public Observed(int id)
    {
        Id = id;
        Lines.CollectionChanged += (_, _) => Changes++;
    }

    public int Id { get; }

    public ObservableCollection<int> Lines { get; } = [];

    [JsonIgnore]
    public int Changes { get; private set; }
}

internal sealed class Limits
{
    public Dictionary<string, int> Rates { get; set; } = new(StringComparer.OrdinalIgnoreCase);

    public ISet<string> Banned { get; set; } = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
}

internal sealed record Regional(int Id)
{
    public ImmutableDictionary<string, int> Rates { get; init; } =
        ImmutableDictionary.Create<string, int>(StringComparer.OrdinalIgnoreCase);
}

internal sealed class Tagged
{
    public object? Tag;
    public Dictionary<string, object>? Extras;
    public JsonElement Unset;

    public int Id { get; set; }
}

internal sealed record Kennel(Animal[] Animals);

[JsonDerivedType(typeof(Circle), "circle")]
[JsonDerivedType(typeof(Square))]
internal record Figure;

internal sealed record Circle(int Radius) : Figure;

internal sealed record Square(int Side) : Figure;

internal sealed record Balance(string Owner, BigInteger Amount);

internal sealed record Span((int From, int To) Days);

internal sealed class Unfit
{
    public Action? Changed;
    public Unfit? Parent;

    [JsonIgnore]
    public int Left;

    public int Id { get; set; }
}

/// <summary>Has computed properties whose values could not travel.</summary>
internal sealed record Computed(int Number)
{
    public BigInteger Squared => new BigInteger(Number) * Number;

    public IReadOnlySet<int> Digits => new HashSet<int> { Number };

    public Animal Mascot => new Dog("Rex", $"{Number}");
}

internal sealed class Ticking
{
    private int _reads;

    public int Id { get; set; }

    public int Reads => ++_reads * 100 + _reads++ + Environment.CurrentManagedThreadId;
}

internal class Formatter
{
    public string Prefix { get; set; } = "a";
}

internal sealed class FancyFormatter : Formatter;

/// <summary>Has getter-only members that every constructor call initializes alike.</summary>
internal sealed class Constants
{
    public static readonly List<string> Shared = ["shared"];

    public Formatter Formatter { get; } = new FancyFormatter();

    public IReadOnlySet<int> Allowed { get; } = new HashSet<int> { 1 };

    public object Limit { get; } = 5;

    public List<string> Names { get; } = Shared;

    [JsonConverter(typeof(WriteOnlyConverter))]
    public int Shown { get; } = 3;

    public IDisposable? Resource { get; set; }
}

internal sealed class WriteOnlyConverter : JsonConverter<int>
{
    public override int Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new InvalidOperationException("This converter only writes.");

    public override void Write(Utf8JsonWriter writer, int value, JsonSerializerOptions options) =>
        writer.WriteStringValue($"#{value}");
}

internal sealed class BigIntegerConverter : JsonConverter<BigInteger>
{
    public override BigInteger Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(reader.GetBytesFromBase64());

    public override void Write(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options) =>
        writer.WriteBase64StringValue(value.ToByteArray());
}

internal sealed class Query
{
    private int _reads;

    public IEnumerable<int> Rows { get; set; } = [];

    public bool IsRead => _reads > 0;

    public void Read() => _reads++;
}

internal sealed record Litter(
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] ImmutableArray<Animal> Young);

internal sealed record Loose(object Content);

internal sealed record Charge(string Key, decimal Amount);

internal sealed record RenamedCharge(string Key, decimal Total);

internal sealed record LongerCharge(string Key, decimal Amount, string? Currency);

internal sealed record ShorterCharge(string Key);

internal sealed record Batch<T>(T[] Charges);
#pragma warning restore CA1051, CA1852, SA1401

[JsonSerializable(typeof(Order))]
[JsonSerializable(typeof(Animal))]
[JsonSerializable(typeof(Kennel))]
[JsonSerializable(typeof(Tagged))]
[JsonSerializable(typeof(Limits))]
[JsonSerializable(typeof(Regional))]
[JsonSerializable(typeof(Outcome))]
[JsonSerializable(typeof(Observed))]
[JsonSerializable(typeof(Tariff))]
[JsonSerializable(typeof(Discounted))]
[JsonSerializable(typeof(IEnumerable<Animal>))]
[JsonSerializable(typeof(Litter))]
[JsonSerializable(typeof(Figure))]
[JsonSerializable(typeof(Balance))]
[JsonSerializable(typeof(Span))]
[JsonSerializable(typeof(Unfit))]
[JsonSerializable(typeof(Computed))]
[JsonSerializable(typeof(Ticking))]
[JsonSerializable(typeof(Constants))]
[JsonSerializable(typeof(Query))]
[JsonSerializable(typeof(Stack<int>))]
[JsonSerializable(typeof(ListView<int>))]
[JsonSerializable(typeof(Cached<int>))]
[JsonSerializable(typeof(GetterOnlyStruct<int>))]
[JsonSerializable(typeof(Page<int>))]
[JsonSerializable(typeof(Batch<Charge>))]
[JsonSerializable(typeof(Batch<RenamedCharge>))]
[JsonSerializable(typeof(Batch<LongerCharge>))]
[JsonSerializable(typeof(Batch<ShorterCharge>))]
internal sealed partial class SampleJson : JsonSerializerContext;

[JsonSourceGenerationOptions(IncludeFields = true)]
[JsonSerializable(typeof(Span))]
internal sealed partial class FieldJson : JsonSerializerContext;

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Serialization)]
[JsonSerializable(typeof(Kennel))]
internal sealed partial class WriteOnlyJson : JsonSerializerContext;
