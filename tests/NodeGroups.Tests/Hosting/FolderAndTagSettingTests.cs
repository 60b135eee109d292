using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using NodeGroups.Processes;
using NodeGroups.Tests.Processes;

namespace NodeGroups.Tests;

/// <summary>The settings <c>DataFolder</c> and <c>Tags</c>, wherever they are given.</summary>
internal sealed class FolderAndTagSettingTests
{
    [Test]
    public void Host_should_take_each_tag_from_the_strongest_place()
    {
        NodeOptions options = Programs.Host(
            Programs.Variables("NodeGroups__Tags__b=variable", "NodeGroups__Tags__c=variable"),
            "--tag=c=x=y",
            "--tag=a=",
            "--tag=d=argument",
            """--config={"tags":{"a":1,"b":"file","c":"file","e":null}}""");

        Assert.That(options.Tags, Is.EquivalentTo(Programs.Variables("a=1", "b=variable", "c=x=y", "d=argument")));
        Assert.That(options.VariableWarnings, Is.Empty);
    }

    [TestCase("--tag=role", "--tag must be NAME=VALUE")]
    [TestCase("--tag==worker", "--tag must be NAME=VALUE")]
    [TestCase("""--config={"tags":["a"]}""", "'tags' must be an object")]
    [TestCase("""--config={"tags":{"a":1,"a":2}}""", "'tags.a' is given twice")]
    public void Host_should_refuse_what_is_no_tag(string argument, string problem) => Assert.That(
        () => Programs.Host([], argument), Throws.TypeOf<HostStartException>().With.Message.Contains(problem));

    [Test]
    public void Host_should_find_a_relative_folder_beside_its_file_unless_another_place_overrides_it()
    {
        using TemporaryFolder folder = new();
        string config = $"--config={folder.Write("node.json", """{"dataFolder":"data"}""", executable: false)}";
        Dictionary<string, string> variables = Programs.Variables("NodeGroups__DataFolder=variable");

        Assert.That(Programs.Host([], config).DataFolder, Is.EqualTo(folder.Path("data")));
        Assert.That(Programs.Host(variables, config).DataFolder, Is.EqualTo("variable"));
        Assert.That(Programs.Host(variables, config, "--data-folder=argument").DataFolder, Is.EqualTo("argument"));
    }

    [Test]
    public void Application_should_read_tags_and_find_a_relative_folder_in_its_content_root()
    {
        string root = Path.GetFullPath("/shop");
        NodeOptions options = Programs.Application(
            Programs.Variables("NodeGroups__Tags__zone=a"),
            services => services.AddSingleton<IHostEnvironment>(new HostingEnvironment { ContentRootPath = root })
                .AddNodeGroups(Programs.Section("DataFolder=data", "Tags:role=worker", "Tags:app:tier=2", "Tags:no=")));

        Assert.That(options.DataFolder, Is.EqualTo(Path.Combine(root, "data")));
        Assert.That(options.Tags, Is.EquivalentTo(Programs.Variables("zone=a", "role=worker", "app:tier=2")));
    }

    [TestCase("Tags=role=worker", "must have a setting for each tag")]
    [TestCase("Tags:no name=x", "Tags must have names of")]
    [TestCase("Tags:key=KEY", "contains a cluster key")]
    public void Application_should_refuse_what_is_no_tag(string setting, string problem)
    {
        setting = setting.Replace("KEY", ClusterSecurity.CreateKey(), StringComparison.Ordinal);
        NodeOptions options = Programs.Application([], services => services.AddNodeGroups(Programs.Section(setting)));

        Assert.That(options.Validate, Throws.TypeOf<NodeOptionsException>().With.Message.Contains(problem));
    }

    [Test]
    public async Task Child_should_inherit_neither_folder_nor_tags()
    {
        using TemporaryFolder folder = new();
        await using MemoryCluster cluster = new();
        Node parent = await cluster.StartAsync(
            "parent", options => (options.DataFolder, options.Tags["role"]) = (folder.Path("data"), "parent"));
        NodeOptions? child = null;
        INodeLauncher launcher = NodeLaunchers.InProcess(new NodeHostOptions { Configure = one => child = one });

        await parent.SpawnAsync(new NodeProcessOptions { Launcher = launcher }, cluster.Token);

        Assert.That((child!.DataFolder, child.Tags.Count), Is.EqualTo(((string?)null, 0)));
    }
}
