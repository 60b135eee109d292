using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace NodeGroups.Tests.Values.Whole;

/// <summary>Objects whose constructors and private fields do more than hold data.</summary>
internal sealed class DomainObjectTests
{
    [Test]
    public void Members_should_keep_what_the_constructor_has_set_up()
    {
        Cart read = Send(new Cart { Title = "t", Items = { "tea" }, Counts = { ["tea"] = 2 } });
        read.Items.Add("milk");
        read.Note("late");
        using (Assert.EnterMultipleScope())
        {
            Assert.That((read.Items.Count, read.CountChanges()), Is.EqualTo((2, 2)));
            Assert.That(read.Counts, Is.InstanceOf<ConcurrentDictionary<string, int>>().And.ContainKey("tea"));
            Assert.That(read.Notes, Is.EqualTo(new[] { "late" }));
            Assert.That(read.Units.ContainsKey("KG"));
            Assert.That(read.Formatters.Single(), Is.InstanceOf<FancyFormatter>());
            Assert.That(read.Label.Text, Is.EqualTo("t"));
        }
    }

    [Test]
    public void Total_should_not_count_the_items_twice() =>
        Assert.That(Send(new Bill { Amounts = { 1, 2 } }).Total, Is.EqualTo(3));

    [Test]
    public void Frozen_dictionary_should_keep_its_comparer_when_its_items_differ()
    {
        Assert.That(Topic.Create<Cart>("t").Format.TryRead("""{"units":{"g":1}}"""u8.ToArray(), out Cart? read));
        Assert.That(read!.Units.ContainsKey("G"));
    }

    [Test]
    public void Unrelated_private_field_should_not_make_computed_properties_doubtful()
    {
        User user = new() { Name = "Ada", Hash = "secret" };
        int created = User.Created;
        Topic.Create<User>("t").Format.Write(user);
        Assert.That(User.Created, Is.EqualTo(created), "the value is not read back");
        Assert.That(Send(user).Name, Is.EqualTo("Ada"));
        Assert.That(Send(new Cached<User> { Value = user }).Value!.Name, Is.EqualTo("Ada"));
    }

    [Test]
    public void Private_state_should_be_found_however_a_property_shows_it()
    {
        Cart cart = new();
        cart.Note("late");
        using (Assert.EnterMultipleScope())
        {
            AssertRefused(cart, "Cart.Notes");
            AssertRefused(new ThroughMethod().Add(), "ThroughMethod.Total");
            AssertRefused(new ThroughLambda().Add(), "ThroughLambda.Large");
            AssertRefused(new ThroughIterator().Add(), "ThroughIterator.All");
            AssertRefused(new Paged(9), "Paged.Total");
            AssertRefused<Problem>(new NotFound(404), "Code");
        }
    }

    [Test]
    public void State_that_is_private_or_constant_should_not_be_refused()
    {
        JsonSerializerOptions preserving = new() { ReferenceHandler = ReferenceHandler.Preserve };
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Send<Formatter>(new CachingFormatter { Prefix = "b" }).Prefix, Is.EqualTo("b"));
            Assert.That(Send(new Names { "a" }), Is.EqualTo(new[] { "a" }));
            Assert.That(Send(new Signal()), Is.Not.Null);
            Assert.That(Send(new Invoice(1), preserving).Id, Is.EqualTo(1));
        }
    }

    [Test]
    public void Immutable_and_polymorphic_fields_should_travel()
    {
        Fields read = Send(new Fields { List = [1], Array = [2], Tool = new Saw(3) });
        Assert.That((read.List![0], read.Array[0], read.Tool), Is.EqualTo((1, 2, (Tool)new Saw(3))));
        Assert.That(Send(new Fields()).Array.IsDefault);
    }

    private static T Send<T>(T value, JsonSerializerOptions? options = null)
    {
        ValueFormat<T> format = Topic.Create<T>("values", options).Format;
        Assert.That(format.Read(format.Write(value), out T? read), Is.Null);
        return read!;
    }

    private static void AssertRefused<T>(T value, string member) =>
        Assert.That(() => Send(value), Throws.TypeOf<NotSupportedException>().With.Message.Contains(member));

#pragma warning disable CA1051, SA1401
    internal sealed class Cart
    {
        private readonly List<string> _notes = [];
        private int _changes;

        public Cart()
        {
            Notes = _notes.AsReadOnly();
            Label = new Label { Owner = this };
            Items.CollectionChanged += (_, _) => _changes++;
        }

        public string Title { get; set; } = string.Empty;

        public IReadOnlyList<string> Notes { get; }

        public Label Label { get; }

        public ObservableCollection<object> Items { get; } = [];

        public IDictionary<string, int> Counts { get; } = new ConcurrentDictionary<string, int>();

        public IReadOnlyList<Formatter> Formatters { get; } = [new FancyFormatter()];

        public IReadOnlyDictionary<string, int> Units { get; } =
            new Dictionary<string, int> { ["kg"] = 1 }.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);

        public void Note(string note) => _notes.Add(note);

        public int CountChanges() => _changes;
    }

    internal sealed class Bill
    {
        public Bill() => Amounts.CollectionChanged += (_, change) => Total += change.NewItems!.Cast<int>().Sum();

        public int Total { get; private set; }

        public ObservableCollection<int> Amounts { get; } = [];
    }

    internal sealed class Label
    {
        [JsonIgnore]
        public Cart? Owner { get; init; }

        public string? Text => Owner?.Title;
    }

    internal abstract class Entity
    {
        private readonly List<string> _events = [];

        public void Raise(string name) => _events.Add(name);
    }

    internal sealed class User : Entity
    {
        private static int s_created;

        public User() => Interlocked.Increment(ref s_created);

        public static int Created => s_created;

        public string Name { get; set; } = string.Empty;

        [JsonIgnore]
        public string? Hash { get; set; }

        public int HashLength => Hash!.Length;
    }

    internal sealed class ThroughMethod
    {
        private int _count;

        public int Total => Sum();

        public ThroughMethod Add()
        {
            _count++;
            return this;
        }

        private int Sum() => _count * 2;
    }

    internal sealed class ThroughLambda
    {
        private int _limit;

        public int Large => Enumerable.Range(0, 3).Count(number => number > _limit);

        public ThroughLambda Add()
        {
            _limit++;
            return this;
        }
    }

    internal sealed class ThroughIterator
    {
        private int _last;

        public IEnumerable<int> All
        {
            get { yield return _last; }
        }

        public ThroughIterator Add()
        {
            _last++;
            return this;
        }
    }

    internal sealed class Paged(int total) : List<int>
    {
        public Paged()
            : this(0)
        {
        }

        public int Total => total;
    }

    internal class Problem
    {
        public virtual int Code => 0;
    }

    internal sealed class NotFound(int code) : Problem
    {
        public override int Code { get; } = code;
    }

    internal sealed class CachingFormatter : Formatter
    {
        private string? _text;

        public override string ToString() => _text ??= Prefix;
    }

    internal sealed class Names : List<string>
    {
        public string Separator { get; } = ",";
    }

    internal sealed class Signal
    {
        private readonly Lock _lock = new();

        public bool TryEnter() => _lock.TryEnter();
    }

    internal sealed record Invoice(int Id)
    {
        public List<int> Lines { get; } = [];
    }

    [JsonDerivedType(typeof(Saw), "saw")]
    internal abstract record Tool;

    internal sealed record Saw(int Teeth) : Tool;

    internal sealed class Fields
    {
        public ImmutableList<int>? List;
        public ImmutableArray<int> Array;
        public Tool? Tool;

        public int Id { get; set; }
    }
#pragma warning restore CA1051, SA1401
}
