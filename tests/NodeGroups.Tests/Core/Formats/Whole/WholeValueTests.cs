using System.Numerics;
using System.Reflection;
using System.Reflection.Emit;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups.Tests.Values.Whole;

/// <summary>A value arrives whole or its sender throws, with reflection and with generated metadata.</summary>
[TestFixture(false)]
[TestFixture(true)]
internal sealed class WholeValueTests(bool isGenerated)
{
    [Test]
    public void Members_without_a_public_setter_should_arrive()
    {
        Order read = Send(Order.Create(5, "tea"));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(read.Id, Is.EqualTo(5));
            Assert.That(read.Items, Is.EqualTo(new[] { "tea" }), "the default item is replaced");
            Assert.That(read.Stock["TEA"], Is.EqualTo(2), "the dictionary keeps its comparer");
            Assert.That(Send(new GetterOnlyStruct<int>(4)).Value, Is.EqualTo(4));
        }
    }

    [Test]
    public void Json_should_be_that_of_the_declared_metadata()
    {
        Kennel kennel = new([new Animal("a"), new Animal("b")]);
        Topic<Kennel> topic = Declare<Kennel>();
        Assert.That(topic.Format.Write(kennel), Is.EqualTo(JsonSerializer.SerializeToUtf8Bytes(kennel, topic.Message)));
    }

    [Test]
    public void Value_that_would_lose_data_should_throw_and_name_the_member_and_the_fix()
    {
        ListView<int> view = new();
        view.Add(1);
        using (Assert.EnterMultipleScope())
        {
            AssertRefused<Animal>(new Dog("a", "pug"), "Breed", "[JsonDerivedType(typeof(Dog)");
            AssertRefused(new Kennel([new Dog("a", "pug")]), "$.Animals", "[JsonDerivedType(typeof(Dog)");
            AssertRefused<Animal>(new Stray("a"), "without its class", "[JsonDerivedType(typeof(Stray)");
            AssertRefused<Tariff>(new Tariff.Free(), "its own Apply", "[JsonDerivedType(typeof(Tariff.Free)");
            AssertRefused<Figure>(new Square(2), "Side", "[JsonDerivedType(typeof(Square), \"Square\")]");
            AssertRefused(new Balance("a", 12345), "$.Amount", "JsonConverter");
            AssertRefused(new Stack<int>([1, 2, 3]), "Stack<Int32>", "Use a list");
            AssertRefused(view, "ListView<Int32>.Lines", "Give it a setter");
            AssertRefused(new Page<int> { Total = 9 }, "Page<Int32>.Total", "[JsonIgnore]");
            AssertRefused(new Constants { Resource = Stream.Null }, "resource", "[JsonIgnore]");
        }
    }

    [Test]
    public void Value_that_loses_nothing_should_travel_although_others_of_its_type_cannot()
    {
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Send<Tariff>(new HalfPrice { Seen = 1 }).Apply(10), Is.EqualTo(5));
            Assert.That(Send<Figure>(new Circle(2)), Is.EqualTo(new Circle(2)));
            Assert.That(Send(new Balance("a", 0)).Owner, Is.EqualTo("a"));
            Assert.That(Send(new Litter(default)).Young.IsDefault);
            Assert.That(Send(new Stack<int>([1])).Pop(), Is.EqualTo(1));
            Assert.That(Send(new ListView<int> { Number = 2 }).Number, Is.EqualTo(2));
        }
    }

    [Test]
    public void Computed_properties_caches_and_unfit_fields_should_not_be_checked()
    {
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Send(new Computed(3)).Number, Is.EqualTo(3));
            Assert.That(Send(new Cached<int> { Value = 2 }).Value, Is.EqualTo(2));
            Assert.That(Send(Read(new Ticking { Id = 2 })).Id, Is.EqualTo(2));
            Assert.That(Send(new Unfit { Id = 2, Changed = () => { }, Parent = new Unfit(), Left = 1 }).Id, Is.EqualTo(2));
        }

        static Ticking Read(Ticking ticking) => ticking.Reads > 0 ? ticking : throw new InvalidOperationException();
    }

    [Test]
    public void Members_that_the_constructor_sets_alike_should_stay_as_they_are()
    {
        Topic<Constants> topic = Declare<Constants>();
        Constants read = Send(new Constants());
        Assert.That(topic.Format.TryRead("""{"names":["other"]}"""u8.ToArray(), out Constants? other));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(read.Formatter, Is.InstanceOf<FancyFormatter>());
            Assert.That((read.Allowed.Single(), read.Limit, read.Shown), Is.EqualTo((1, 5, 3)));
            Assert.That(other!.Names, Is.EqualTo(new[] { "other" }));
            Assert.That(Constants.Shared, Is.EqualTo(new[] { "shared" }));
        }
    }

    [Test]
    public void Lazy_query_should_run_once()
    {
        int runs = 0;
        Query read = Send(new Query { Rows = Enumerable.Range(1, 1).Select(row => row + runs++) });
        Assert.That((read.Rows.Single(), runs), Is.EqualTo((1, 1)));
    }

    [Test]
    public void Subclass_should_be_found_in_a_lazy_query_that_runs_once()
    {
        int runs = 0;
        Assert.That(Send(Adopt(new Animal("a"))).Single().Name, Is.EqualTo("a"));
        Assert.That(runs, Is.EqualTo(1));
        AssertRefused(Adopt(new Dog("a", "pug")), "Breed", "[JsonDerivedType");

        IEnumerable<Animal> Adopt(Animal animal)
        {
            runs++;
            yield return animal;
        }
    }

    [Test]
    public void Tuple_should_arrive_or_ask_for_IncludeFields()
    {
        Span span = new((1, 31));
        if (isGenerated)
        {
            AssertRefused(span, "Item1", "IncludeFields");
        }

        Assert.That(Send(span, isGenerated ? Topic.Create("t", FieldJson.Default.Span) : null), Is.EqualTo(span));
    }

    [Test]
    public void Converters_and_options_of_the_application_should_decide()
    {
        JsonSerializerOptions options = new()
        {
            TypeInfoResolver = isGenerated ? SampleJson.Default : new DefaultJsonTypeInfoResolver(),
            Converters = { new BigIntegerConverter() },
            IgnoreReadOnlyProperties = true,
            ReferenceHandler = ReferenceHandler.Preserve,
        };
        Balance balance = new("a", BigInteger.Pow(10, 30));
        Order order = Send(Order.Create(5, "tea"), Topic.Create<Order>("t", options));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Send(balance, Topic.Create<Balance>("t", options)), Is.EqualTo(balance));
            Assert.That((order.Id, order.Items.Single()), Is.EqualTo((0, "tea")));
        }
    }

    [Test]
    public void Renamed_parameter_should_be_unreadable_whatever_was_read_before()
    {
        ValueFormat<Batch<RenamedCharge>> format = Topic.Create<Batch<RenamedCharge>>("t", new JsonSerializerOptions
        {
            TypeInfoResolver = JsonTypeInfoResolver.Combine(
                isGenerated ? SampleJson.Default : new DefaultJsonTypeInfoResolver(), new DefaultJsonTypeInfoResolver()),
        }).Format;
        string[] healthy = ["""{"key":"a","total":1}""", """{"key":"a","total":1,"note":2}""", """{"key":"a"}"""];
        foreach (string charge in healthy.Concat(healthy))
        {
            Assert.That(ReadBatch(charge), Is.Null, charge);
            Assert.That(
                ReadBatch(charge + """,{"key":"b","amount":42}""")?.Message,
                Does.Contain("RenamedCharge.Total").And.Contain("'amount'").And.Contain("JsonPropertyName"));
        }

        Exception? ReadBatch(string charges) => format.Read(Encoding.UTF8.GetBytes($$"""{"charges":[{{charges}}]}"""), out _);
    }

    [Test]
    public void Added_and_removed_parameters_should_be_read()
    {
        byte[] json = Declare<Batch<Charge>>().Format.Write(new Batch<Charge>([new Charge("a", 42)]));
        for (int i = 0; i < 2; i++)
        {
            Assert.That(Declare<Batch<LongerCharge>>().Format.TryRead(json, out Batch<LongerCharge>? longer));
            Assert.That(Declare<Batch<ShorterCharge>>().Format.TryRead(json, out Batch<ShorterCharge>? shorter));
            Assert.That(
                (longer!.Charges[0], shorter!.Charges[0]),
                Is.EqualTo((new LongerCharge("a", 42, null), new ShorterCharge("a"))));
        }
    }

    [TestCase("""{"id":1,"note":"fragile"}""", true)]
    [TestCase("""{"id":1,"note":null}""", true)]
    [TestCase("""{"id":1,"lines":[1],"isEmpty":false}""", true)]
    [TestCase("""{"id":1,"note":"fragile","rebate":5}""", false)]
    [TestCase("""{"number":null,"discount":5}""", false)]
    public void Added_nullable_parameter_should_fail_only_if_it_can_be_a_renaming(string json, bool isRead)
    {
        ValueFormat<Discounted> format = Declare<Discounted>().Format;
        for (int i = 0; i < 3; i++)
        {
            Assert.That(format.TryRead(Encoding.UTF8.GetBytes(json), out Discounted? read), Is.EqualTo(isRead));
            Assert.That(read, Is.EqualTo(isRead ? new Discounted(1, null) : null));
        }
    }

    [Test]
    public void Advice_for_a_proxy_should_name_its_entity()
    {
        Type proxy = AssemblyBuilder.DefineDynamicAssembly(new("Proxies"), AssemblyBuilderAccess.RunAndCollect)
            .DefineDynamicModule("Proxies").DefineType("Proxy", TypeAttributes.Public, typeof(BadImageFormatException))
            .CreateType();

        Assert.That(
            Subclasses.DescribeLoss(proxy, typeof(SystemException)),
            Does.Contain("typeof(BadImageFormatException)").And.Contain("FallBackToNearestAncestor"));
    }

    [Test]
    public void Reading_should_fill_an_own_collection_but_no_shared_one()
    {
        Assert.That(
            Declare<Outcome>().Format.TryRead("""{"code":2,"errors":["declined"]}"""u8.ToArray(), out Outcome? read));

        Assert.That(read!.Errors, Is.EqualTo(["declined"]));
        Assert.That(Outcome.None, Is.Empty);
        Assert.That(Send(new Observed(1) { Lines = { 4, 5 } }).Changes, Is.EqualTo(2));
    }

    [Test]
    public void Collection_with_a_setter_should_keep_its_comparer_unless_keys_collide()
    {
        Limits read = Send(new Limits { Rates = { ["EU"] = 1 }, Banned = { "Eve" } });
        Limits colliding =
            Send(new Limits { Rates = new() { ["a"] = 1, ["A"] = 2 }, Banned = new HashSet<string> { "a", "A" } });
        Regional regional = new(1);

        Assert.That((read.Rates["eu"], read.Banned.Contains("eve")), Is.EqualTo((1, true)));
        Assert.That((colliding.Rates.Count, colliding.Banned.Count), Is.EqualTo((2, 2)));
        Assert.That(Send(regional with { Rates = regional.Rates.Add("EU", 1) }).Rates["eu"], Is.EqualTo(1));
    }

    [Test]
    public void Object_field_should_travel_as_a_property_does_or_ask_for_IncludeFields()
    {
        Tagged tagged = new() { Tag = "a", Extras = new() { ["b"] = 2 }, Unset = default };
        if (isGenerated)
        {
            AssertRefused(tagged, "Tag", "IncludeFields");
            return;
        }

        Assert.That(Send(tagged).Tag, Is.TypeOf<JsonElement>());
        Assert.That($"{Send(tagged).Tag} {Send(tagged).Extras!["b"]}", Is.EqualTo("a 2"));
    }

    private Topic<T> Declare<T>() => isGenerated
        ? Topic.Create("values", (JsonTypeInfo<T>)SampleJson.Default.GetTypeInfo(typeof(T))!)
        : Topic.Create<T>("values");

    private T Send<T>(T value, Topic<T>? topic = null)
    {
        ValueFormat<T> format = (topic ?? Declare<T>()).Format;
        Assert.That(format.Read(format.Write(value), out T? read), Is.Null);
        return read!;
    }

    private void AssertRefused<T>(T value, string member, string fix) => Assert.That(
        () => Declare<T>().Format.Write(value),
        Throws.TypeOf<NotSupportedException>().With.Message.Contains(member).IgnoreCase.And.Message.Contains(fix));
}
