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

    private static IEnumerable<string> Volumes => s_service["volumes"]!.AsArray().Select(volume => (string)volume!);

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
    public async Task Nodes_should_find_each_other_by_the_seeds_folder_alone()
    {
        NodeOptions options = await Sample.ReadOptionsAsync(
            from variable in s_service["environment"]!.AsObject()
            let isKey = variable.Key == "NodeGroups__Security__KeyFile"
            select isKey ? ("NodeGroups__Security__Key", ClusterSecurity.CreateKey()) : (variable.Key, $"{variable.Value}"));

        using (Assert.EnterMultipleScope())
        {
            Assert.That(options.SeedsFolder, Is.Not.Null);
            Assert.That(options.Seeds, Is.Empty, "Each restart of all would wait for these seed nodes.");
            Assert.That(options.MinimumMembers, Is.GreaterThan((int)s_service["deploy"]!["replicas"]! / 2));
        }
    }

    [Test]
    public void Only_the_proxy_should_have_a_port_and_on_this_machine_only()
    {
        JsonNode proxy = s_file["services"]!["proxy"]!;
        string[] port = ((string)proxy["ports"]!.AsArray().Single()!).Split(':');
        string configuration = Repository.Read($"{Sample.Folder}/{((string)proxy["volumes"]![0]!).Split(':')[0]}");

        using (Assert.EnterMultipleScope())
        {
            Assert.That(s_service["ports"], Is.Null, "The instances trust forwarded headers.");
            Assert.That(port[0], Is.EqualTo("127.0.0.1"), "The password travels in plain text.");
            Assert.That(configuration, Does.Contain($"listen {port[2]};"));
            Assert.That(configuration, Does.Contain($" web:{Dockerfile.Image("ENV").Single().Single().Split('=')[1]};"));
        }
    }

    /// <summary>Compose applies an owner and a mode only to a secret that it copies from the environment.</summary>
    [Test]
    public void Key_should_be_a_secret_file_of_the_images_user()
    {
        JsonNode secret = s_service["secrets"]!.AsArray().Single()!;
        string name = (string)secret["source"]!;

        using (Assert.EnterMultipleScope())
        {
            Assert.That(Setting("NodeGroups__Security__KeyFile"), Is.EqualTo($"/run/secrets/{name}"));
            Assert.That((string?)secret["uid"], Is.EqualTo("1654"));
            Assert.That(Sample.Readme, Does.Contain($"echo \"{s_file["secrets"]![name]!["environment"]}="));
            Assert.That(s_file.ToJsonString(), Does.Not.Contain(":?"), "No command needs a variable.");
        }
    }

    [Test]
    public void Every_service_should_run_again_after_a_reboot() => Assert.That(
        s_file["services"]!.AsObject().Select(service => (string?)service.Value!["restart"]), Is.All.EqualTo("unless-stopped"));

    [Test]
    public void Seeds_folder_and_key_ring_should_be_in_one_named_volume_that_the_user_can_write()
    {
        string name = s_file["volumes"]!.AsObject().Single().Key;
        string folder = Volumes.Single(volume => volume.StartsWith($"{name}:", StringComparison.Ordinal)).Split(':')[1];

        using (Assert.EnterMultipleScope())
        {
            Assert.That(Setting("NodeGroups__SeedsFolder"), Does.StartWith($"{folder}/"));
            Assert.That(Setting("KeyRingFolder"), Does.StartWith($"{folder}/"));
            Assert.That(Dockerfile.Image("RUN").Single(), Does.Contain(folder));
        }
    }

    /// <summary>Without the plug-in buildx, Compose reads only the file of this name in the build context.</summary>
    [Test]
    public void Image_should_be_built_from_the_samples_folder_without_its_secrets()
    {
        using (Assert.EnterMultipleScope())
        {
            Assert.That((string?)s_service["build"], Is.EqualTo("."));
            Assert.That(Repository.ReadLines($"{Sample.Folder}/.dockerignore"), Is.SupersetOf(["**/*.key", "**/.env"]));
        }
    }

    [Test]
    public void Every_node_should_have_a_volume_of_its_own_that_its_user_can_write()
    {
        string folder = Setting("NodeGroups__DataFolder");

        using (Assert.EnterMultipleScope())
        {
            Assert.That(Volumes, Has.One.EqualTo(folder), "It has no name.");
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

    private static string Setting(string name) => (string)s_service["environment"]![name]!;

    private static JsonObject Read(string yaml)
    {
        object? graph = new DeserializerBuilder().WithAttemptingUnquotedStringTypeDeserialization().Build()
            .Deserialize(yaml);
        return JsonNode.Parse(new SerializerBuilder().JsonCompatible().Build().Serialize(graph))!.AsObject();
    }
}
