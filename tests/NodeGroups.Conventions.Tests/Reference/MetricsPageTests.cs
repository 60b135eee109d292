using System.Diagnostics.Metrics;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Names = NodeGroups.NodeGroupsTelemetry;

namespace NodeGroups.Conventions.Tests;

/// <summary>The reference has the metrics that a listener sees from two real nodes.</summary>
public sealed class MetricsPageTests
{
    private const string Page = "metrics.md";

    private Instrument[] _instruments = [];
    private (string Metric, string Tag, string? Value)[] _tags = [];

    /// <summary>Makes every instrument measure at least once.</summary>
    [OneTimeSetUp]
    public async Task MeasureAsync()
    {
        using MetricRecorder recorder = new();
        RpcMethod<string, string> method = RpcMethod.Create<string, string>("reference.fail");
        Topic<ReadOnlyMemory<byte>> topic = Topic.CreateBytes("reference.metrics");
        NodeOptions first = TolerantOptions.Local();
        first.Handle(method, (_, _, _) => throw new InvalidOperationException("It fails on purpose."));
        await using INode server = await Node.StartAsync(first);
        NodeOptions second = TolerantOptions.Local();
        second.Seeds.Add(server.Address);
        await using INode client = await Node.StartAsync(second);
        await client.All.WaitForMembersAsync(2);

        await using ISubscription<ReadOnlyMemory<byte>> messages = server.All.Subscribe(topic);
        await client.All.GossipAsync(topic, new byte[1]);
        await client.All.CallAllAsync(method, "");
        NodeProcessOptions missing = new() { FileName = Repository.Full("no-such-program") };
        await Assert.ThatAsync(async () => await client.All.SpawnAsync(missing), Throws.TypeOf<SpawnFailedException>());
        await recorder.WaitForAsync(Names.ProbeDuration, Names.NodeTag);
        await recorder.WaitForAsync(Names.HandlersFailed, Names.NodeTag);
        await recorder.WaitForAsync(Names.ServerCallDuration, "error.type");
        await recorder.WaitForAsync(Names.ClientCallDuration, "error.type");
        await CacheMeasurements.MakeAsync(server, client, recorder);
        await WebMeasurements.MakeAsync(recorder);

        await using ServiceProvider application = new ServiceCollection().AddNodeGroups(static _ => { })
            .AddNodeGroupsSubscriber(topic, (INode _, Rumor<ReadOnlyMemory<byte>> _, CancellationToken _) => throw new InvalidDataException())
            .BuildServiceProvider();
        await (await application.StartNodeAsync()).All.GossipAsync(topic, new byte[1]);
        await recorder.WaitForAsync(Names.SubscribersFailed, Names.NodeTag);

        recorder.Observe();
        _instruments = [.. recorder.Instruments];
        _tags = [.. recorder.Tags];
    }

    [Test]
    public void Page_should_list_every_instrument_once() => Assert.That(
        ReferencePage.Column(Page, "Metric"), Is.EquivalentTo(_instruments.Select(one => one.Name)));

    /// <summary>The meaning is the comment of the name's constant, and without one the instrument's description.</summary>
    [Test]
    public void Page_should_have_the_kind_the_unit_and_the_meaning_of_every_instrument() => GeneratedTables.VerifyCells(Page, "Metric", row =>
    {
        Instrument instrument = _instruments.First(one => one.Name == row["Metric"].Trim('`'));
        FieldInfo? constant = Array.Find(typeof(Names).GetFields(), field => instrument.Name.Equals(field.GetRawConstantValue()));
        row["Kind"] = KindOf(instrument);
        row["Unit"] = $"`{instrument.Unit}`";
        row["Meaning"] = constant is null ? instrument.Description! : SourceComments.Read(constant, "summary");
    });

    [Test]
    public void Page_should_list_the_tags_of_every_instrument()
    {
        string[] further = ReferencePage.Column(Page, "Further tag");
        IEnumerable<string> documented =
            from row in ReferencePage.Rows(Page, "Metric")
            from tag in (row["Metric"].StartsWith("rpc.", StringComparison.Ordinal) ? further : [])
                .Concat([Names.NodeTag, row["Tag"]])
            where tag.Length > 0
            select $"{row["Metric"]} {tag}";

        Assert.That(documented, Is.EquivalentTo(_tags.Select(one => $"{one.Metric} {one.Tag}").Distinct()));
    }

    [TestCase(Names.FramesDropped, "Reason for a drop")]
    [TestCase(Names.ConnectionsFailed, "Reason for a failure")]
    [TestCase(Names.ValuesRefused, "Reason for a refusal")]
    public void Page_should_list_every_reason(string metric, string column)
    {
        Assert.That(ReferencePage.Column(Page, column), Is.Not.Empty.And.EquivalentTo(ValuesOf(metric)));
    }

    [TestCase(Names.Members)]
    [TestCase(Names.QueueLength)]
    [TestCase(Names.RumorsPlanned)]
    [TestCase(Names.NetworkIO)]
    [TestCase(Names.ValuesWrites)]
    public void Row_should_name_every_value_of_its_tag(string metric)
    {
        string row = Repository.ReadLines($"docs/reference/{Page}")
            .Single(line => line.StartsWith($"| `{metric}` |", StringComparison.Ordinal));

        Assert.That(ValuesOf(metric), Is.Not.Empty.And.SubsetOf(row.Split('`')));
    }

    private static string KindOf(Instrument instrument) => instrument switch
    {
        Counter<long> or ObservableCounter<long> => "counter",
        ObservableGauge<long> or ObservableGauge<double> => "gauge",
        Histogram<double> => "histogram",
        _ => instrument.GetType().Name,
    };

    private IEnumerable<string?> ValuesOf(string metric) =>
        _tags.Where(one => one.Metric == metric && one.Tag != Names.NodeTag).Select(one => one.Value);
}
