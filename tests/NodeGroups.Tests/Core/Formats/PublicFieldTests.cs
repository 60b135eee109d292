using System.Text.Json;
using System.Text.Json.Serialization;

namespace NodeGroups.Tests.Values;

/// <summary>Values with public fields, without generated metadata.</summary>
internal sealed class PublicFieldTests
{
    [Test]
    public async Task Tuples_should_be_arguments_values_and_messages()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        RpcMethod<(int A, int B), (int Sum, string Text)> add =
            RpcMethod.Create<(int A, int B), (int Sum, string Text)>("add");
        Topic<(string Name, (int, int) Range)> topic = Topic.Create<(string Name, (int, int) Range)>("ranges");
        node.Handle(add, (pair, _, _) => ValueTask.FromResult((pair.A + pair.B, $"{pair.A}+{pair.B}")));
        await using ISubscription<(string, (int, int))> ranges = node.All.Subscribe(topic);
        await node.All.GossipAsync(topic, ("days", (1, 31)), cluster.Token);
        await using IAsyncEnumerator<Rumor<(string, (int, int))>> read = ranges.GetAsyncEnumerator(cluster.Token);
        Assert.That(await read.MoveNextAsync());
        using (Assert.EnterMultipleScope())
        {
            Assert.That(
                await node.CallAsync(node.Address, add, (2, 3), null, cluster.Token), Is.EqualTo((5, "2+3")));
            Assert.That(read.Current.Value, Is.EqualTo(("days", (1, 31))));
        }
    }

    [Test]
    public void Fields_should_travel_beside_properties()
    {
        Parcel parcel = new(7)
        {
            Id = "p1",
            Weight = 2.5,
            Size = new Size { Width = 1, Height = 2 },
            Labels = ["fragile"],
            Renamed = 3,
            Left = 4,
        };
        Parcel read = RoundTrip(parcel);
        using (Assert.EnterMultipleScope())
        {
            Assert.That((read.Id, read.Weight, read.Number), Is.EqualTo(("p1", 2.5, 7)));
            Assert.That((read.Size.Width, read.Size.Height), Is.EqualTo((1, 2)));
            Assert.That(read.Labels, Is.EqualTo(new[] { "fragile" }));
            Assert.That((read.Renamed, read.Left), Is.EqualTo((3, 0)));
        }
    }

    [Test]
    public void Fields_that_cannot_travel_should_leave_the_properties_alone()
    {
        Branch parent = new() { Name = "parent" };
        Branch child = new()
        {
            Name = "child",
            Parent = parent,
            Changed = () => { },
            Clock = TimeProvider.System.CreateTimer(_ => { }, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan),
            Gate = new SemaphoreSlim(1),
            Level = 3,
        };
        parent.Children.Add(child);
        parent.Twigs = [child];
        string json = JsonSerializer.Serialize(parent, Topic.Create<Branch>("branches").Message);
        Branch read = RoundTrip(parent);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(json, Does.Contain("\"level\":3"));
            Assert.That(read.Name, Is.EqualTo("parent"));
            Assert.That(read.Twigs[0].Name, Is.EqualTo("child"));
            Assert.That((read.Twigs[0].Level, read.Twigs[0].Parent), Is.EqualTo((3, (Branch?)null)));
        }

        child.Gate.Dispose();
        child.Clock.Dispose();
    }

    [Test]
    public void Nodes_that_send_no_fields_should_be_understood()
    {
        Ticket read = JsonSerializer.Deserialize("""{"name":"a"}""", Topic.Create<Ticket>("tickets").Message)!;
        Ticket whole = RoundTrip(new Ticket { Name = "b", Number = 2 });
        using (Assert.EnterMultipleScope())
        {
            Assert.That((read.Name, read.Number), Is.EqualTo(("a", 0)));
            Assert.That((whole.Name, whole.Number), Is.EqualTo(("b", 2)));
            Assert.That(
                () => RoundTrip(new Sealed { Name = "a", Extra = 1 }),
                Throws.TypeOf<NotSupportedException>().With.Message.Contains("Sealed.Extra"),
                "unknown names are disallowed there, so the field is not added");
        }
    }

    private static T RoundTrip<T>(T value)
    {
        Topic<T> topic = Topic.Create<T>("values");
        Assert.That(topic.Format.TryRead(topic.Format.Write(value), out T? read));
        return read!;
    }

#pragma warning disable CA1051, SA1401 // Public fields are what this is about.
    internal struct Size
    {
        public int Width;
        public int Height;
    }

    internal sealed class Parcel(int number)
    {
        public readonly int Number = number;
        public double Weight;
        public Size Size;
        public List<string> Labels = [];

        [JsonPropertyName("other")]
        public int Renamed;

        [JsonIgnore]
        public int Left;

        public string Id { get; set; } = string.Empty;
    }

    internal sealed class Branch
    {
        public string name = string.Empty;
        public Branch? Parent;
        public List<Branch> Children = [];
        public Action? Changed;
        public readonly object Sync = new();
        public ITimer? Clock;
        public SemaphoreSlim? Gate;
        public int Level;

        public string Name
        {
            get => name;
            set => name = value;
        }

        public IReadOnlyList<Branch> Twigs { get; set; } = [];
    }

    internal sealed class Ticket
    {
        public required int Number;

        public string Name { get; set; } = string.Empty;
    }

    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
    internal sealed class Sealed
    {
        public int Extra;

        public string Name { get; set; } = string.Empty;
    }
#pragma warning restore CA1051, SA1401
}
