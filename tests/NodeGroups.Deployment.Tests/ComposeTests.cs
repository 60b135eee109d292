using System.Text.Json;
using System.Text.Json.Nodes;
using Json.Schema;
using Microsoft.Extensions.Hosting;
using YamlDotNet.Serialization;

namespace NodeGroups.Deployment.Tests;

/// <summary>The Compose file follows its specification, and agrees with the Dockerfile.</summary>
public sealed class ComposeTests
{
    private const string Specification = "tests/NodeGroups.Deployment.Tests/ComposeSpecification/compose-spec.json";

    private static readonly JsonObject s_file = Read(Repository.Read($"{Sample.Folder}/compose.yaml"));

    private static readonly JsonObject s_service = s_file["services"]!["web"]!.AsObject();

    [Test]
    public void File_should_follow_the_specification()
    {
        EvaluationResults results = JsonSchema.FromText(Repository.Read(Specification)).Evaluate(
            JsonSerializer.SerializeToElement(s_file), new EvaluationOptions { OutputFormat = OutputFormat.List });
        IEnumerable<string> problems =
            from detail in results.Details ?? []
            from error in detail.Errors ?? new Dictionary<string, string>()
            select $"{detail.InstanceLocation}: {error.Value}";

        Assert.That(results.IsValid, string.Join('\n', problems));
    }

    [Test]
    public async Task Nodes_should_find_each_other_by_the_name_of_their_service()
    {
        NodeOptions options = await Sample.ReadOptionsAsync(
            from variable in s_service["environment"]!.AsObject()
            let isKey = variable.Key.EndsWith("Key", StringComparison.Ordinal)
            select (variable.Key, isKey ? ClusterSecurity.CreateKey() : $"{variable.Value}"));

        using (Assert.EnterMultipleScope())
        {
            Assert.That(options.Seeds, Is.EqualTo(new[] { new NodeAddress("web", options.Listen.Port) }));
            Assert.That(options.MinimumMembers, Is.GreaterThan((int)s_service["deploy"]!["replicas"]! / 2));
        }
    }

    [Test]
    public void Every_node_should_have_a_port_on_this_machine_only()
    {
        string[] port = ((string)s_service["ports"]!.AsArray().Single()!).Split(':');
        int[] range = [.. port[1].Split('-').Select(int.Parse)];

        using (Assert.EnterMultipleScope())
        {
            Assert.That(port[0], Is.EqualTo("127.0.0.1"), "The password travels in plain text.");
            Assert.That(range[1] - range[0] + 1, Is.EqualTo((int)s_service["deploy"]!["replicas"]!));
            Assert.That(Dockerfile.Image("ENV").Single(), Is.EqualTo(new[] { $"ASPNETCORE_HTTP_PORTS={port[2]}" }));
        }
    }

    [Test]
    public void Image_should_be_built_from_the_root_of_the_repository()
    {
        string context = Path.GetFullPath(
            (string)s_service["build"]!["context"]!, Repository.Full(Sample.Folder));

        using (Assert.EnterMultipleScope())
        {
            Assert.That(Path.TrimEndingDirectorySeparator(context), Is.EqualTo(Repository.Root));
            Assert.That((string)s_service["build"]!["dockerfile"]!, Is.EqualTo($"{Sample.Folder}/Dockerfile"));
        }
    }

    [Test]
    public void Every_node_should_have_a_volume_of_its_own_that_its_user_can_write()
    {
        string folder = (string)s_service["environment"]!["NodeGroups__DataFolder"]!;

        using (Assert.EnterMultipleScope())
        {
            Assert.That((string)s_service["volumes"]!.AsArray().Single()!, Is.EqualTo(folder), "It has no name.");
            Assert.That(Dockerfile.Image("RUN").Single(), Does.Contain(folder).And.Contain("$APP_UID"));
        }
    }

    [Test]
    public void Program_should_not_be_process_1() => Assert.That((bool?)s_service["init"], Is.True);

    [Test]
    public void Stop_should_have_the_time_that_it_may_take()
    {
        int seconds = int.Parse(((string)s_service["stop_grace_period"]!).TrimEnd('s'));

        Assert.That(
            TimeSpan.FromSeconds(seconds), Is.AtLeast(new HostOptions().ShutdownTimeout + TimeSpan.FromSeconds(10)));
    }

    private static JsonObject Read(string yaml)
    {
        object? graph = new DeserializerBuilder().WithAttemptingUnquotedStringTypeDeserialization().Build()
            .Deserialize(yaml);
        return JsonNode.Parse(new SerializerBuilder().JsonCompatible().Build().Serialize(graph))!.AsObject();
    }
}
