using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups.Tests.Values;

/// <summary>Declarations with JSON options of the application.</summary>
internal sealed class OwnOptionsTests
{
    private static readonly JsonSerializerOptions[] s_options =
    [
        new(),
        new(JsonSerializerDefaults.Web),
        JsonSerializerOptions.Default,
        JsonSerializerOptions.Web,
        ReadOnly(new JsonSerializerOptions()),
        new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver() },
        new() { TypeInfoResolver = TestJson.Default },
        ReadOnly(new JsonSerializerOptions { TypeInfoResolverChain = { TestJson.Default } }),
        TestJson.Default.Options,
    ];

    [TestCaseSource(nameof(s_options))]
    public async Task Methods_topics_and_configurations_should_take_any_options(JsonSerializerOptions options)
    {
        (bool, IJsonTypeInfoResolver?) before = (options.IsReadOnly, options.TypeInfoResolver);
        RpcMethod<Question, Answer> ask = RpcMethod.Create<Question, Answer>("test.ask", options);
        Topic<Answer> answers = Topic.Create<Answer>("test.answers", options);
        (bool, IJsonTypeInfoResolver?) after = (options.IsReadOnly, options.TypeInfoResolver);
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        node.Handle(ask, (question, _, _) => ValueTask.FromResult(new Answer(question.Text, 6)));
        await using ISubscription<Answer> heard = node.All.Subscribe(answers);
        Answer answer = await node.CallAsync(node.Address, ask, new Question("six"), null, cluster.Token);
        await node.All.GossipAsync(answers, answer, cluster.Token);
        await using IAsyncEnumerator<Rumor<Answer>> read = heard.GetAsyncEnumerator(cluster.Token);
        await read.MoveNextAsync();
        Answer? configuration = null;
        node.Catalogue.Offer("test", (context, _) =>
        {
            configuration = context.ReadConfiguration<Answer>(options);
            return ValueTask.CompletedTask;
        });
        await node.Local.ActivateServiceAsync(
            "test", JsonSerializer.SerializeToElement(answer, ask.Reply), cluster.Token);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(after, Is.EqualTo(before), "the options are the application's");
            Assert.That(answer, Is.EqualTo(new Answer("six", 6)));
            Assert.That(read.Current.Value, Is.EqualTo(answer));
            Assert.That(configuration, Is.EqualTo(answer));
        }
    }

    [Test]
    public void Options_should_decide_how_values_are_written_and_stay_open_to_changes()
    {
        JsonSerializerOptions options = new() { IncludeFields = true, WriteIndented = true, IndentSize = 1 };
        Topic<(int, int)> topic = Topic.Create<(int, int)>("pairs", options);
        string json = Encoding.UTF8.GetString(topic.Format.Write((2, 3)));
        Assert.That(json.ReplaceLineEndings("\n"), Is.EqualTo("{\n \"Item1\": 2,\n \"Item2\": 3\n}"));
        Assert.That(() => options.WriteIndented = false, Throws.Nothing);
    }

    [Test]
    public void Tuples_should_travel_when_the_options_name_no_source_of_metadata()
    {
        JsonSerializerOptions[] all = [new(), JsonSerializerOptions.Default, JsonSerializerOptions.Web];
        foreach (JsonSerializerOptions options in all)
        {
            Topic<(int, int)> topic = Topic.Create<(int, int)>("pairs", options);
            Assert.That(topic.Format.TryRead(topic.Format.Write((2, 3)), out (int, int) read));
            Assert.That(read, Is.EqualTo((2, 3)));
        }
    }

    private static JsonSerializerOptions ReadOnly(JsonSerializerOptions options)
    {
        options.MakeReadOnly(populateMissingResolver: true);
        return options;
    }
}
