using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Tests;

/// <summary>A section that was meant for the node, but that nothing reads, fails the startup.</summary>
internal sealed class MisspeltSectionTests
{
    [TestCase("NodeGroups", "NodeGroup:Zone", "has no section NodeGroups. Did you mean NodeGroup?")]
    [TestCase("NodeGroup", "NodeGroups:Name", "has no section NodeGroup. Did you mean NodeGroups?")]
    [TestCase("NodeGroups", "Node_Groups:GroupDefaults:Fanout", "Did you mean Node_Groups?")]
    [TestCase("Shop:NodeGroups", "Shop:NodeGroup:Zone Shop:NodeGroup:Colour", "Did you mean Shop:NodeGroup?")]
    [TestCase("NodeGroups", "NodeGroups:Name NodeGroup:Zone", "section NodeGroup. Did you mean NodeGroups?")]
    [TestCase("NodeGroups", "NodeGroups:Name nodegruops:Zone", "section nodegruops. Did you mean NodeGroups?")]
    [TestCase("NodeGroups", "NodeGroups:Name NodesGroup:SeedsFolder NodesGroup:Comment", "Did you mean NodeGroups?")]
    [TestCase("bind NodeGroups", "NodesGroup:Zone", "has no section NodeGroups. Did you mean NodesGroup?")]
    [TestCase("bind NodeGroup", "NodeGroups:Name", "does not exist. Did you mean NodeGroups?")]
    [TestCase("bind NodeGroups", "NodeGroups:Name NodesGroups:Zone", "section NodesGroups. Did you mean NodeGroups?")]
    public async Task Misspelt_section_should_fail_the_startup(string sections, string settings, string problem)
    {
        await using ServiceProvider services = Build(sections, settings);

        NodeOptionsException? exception = Assert.ThrowsAsync<NodeOptionsException>(() => services.StartNodeAsync());

        Assert.That(exception?.Problems.Single(), Does.EndWith(problem));
    }

    [TestCase("NodeGroups", "Logging:Level")]
    [TestCase("NodeGroups", "NodeGroup:Name NodeGroup:InstanceType")]
    [TestCase("NodeGroups", "NodeGroups:Name NodeGroup:Name")]
    [TestCase("NodeGroups", "NodeGroupz:Level")]
    [TestCase("Orders", "Order NodeGroup:Name")]
    [TestCase("NodeGroup", "NodeGroup:Name")]
    [TestCase("bind NodeGroup", "NodeGroup:Name")]
    [TestCase("NodeGroups NodeGroupsDev", "NodeGroups:Name")]
    [TestCase("NodeGroups", "NodeGroups:Name _NodeGroups:Name NodeGroups2:Name NodeGroupsOld:Name")]
    [TestCase("NodeGroups", "NodeGroups:Name NodeGroup:Name NodeGroup:InstanceType")]
    [TestCase("NodeGroups", "_NodeGroups:Name NodeGroups2:Name NodeGroupsOld:Name")]
    [TestCase("NodeGroups", "LogGroups:Security AdGroups:Security RoleGroups:Name NewsGroups:Tags")]
    [TestCase("Node1", "Node1:Name Node2:Name")]
    public async Task Missing_or_similar_section_with_another_purpose_should_not_fail_the_startup(
        string sections, string settings)
    {
        await using ServiceProvider services = Build(sections, settings);

        INode node = await services.StartNodeAsync();

        Assert.That(node.GetHealth().IsReady);
    }

    [Test]
    public void Environment_variable_should_not_make_a_missing_bound_section_look_misspelt()
    {
        IConfiguration all = new ConfigurationBuilder().AddInMemoryCollection([new("NodeGroups:Name", "a")]).Build();

        NodeOptions options = Programs.Application(
            Programs.Variables("NodeGroups__Name=a"),
            services => services.AddSingleton(all).AddOptions<NodeOptions>().BindConfiguration("Cluster"));

        Assert.That(options, Has.Property("Name").EqualTo("a"));
        Assert.That(options.ConfigurationProblems, Is.Empty);
    }

    /// <param name="sections">The sections that are passed to <c>AddNodeGroups</c>, or "bind" and one section.</param>
    /// <param name="settings">The paths of the configuration's settings.</param>
    private static ServiceProvider Build(string sections, string settings)
    {
        IConfiguration all = new ConfigurationBuilder()
            .AddInMemoryCollection(settings.Split(' ').ToDictionary(static path => path, static string? (_) => "a"))
            .Build();
        IServiceCollection services = new ServiceCollection().AddSingleton(all)
            .AddNodeGroups(static options => options.TransportFactory = new InMemoryNetwork());
        if (sections.Split(' ') is ["bind", string bound])
        {
            services.AddOptions<NodeOptions>().BindConfiguration(bound);
        }
        else
        {
            Array.ForEach(sections.Split(' '), path => services.AddNodeGroups(all.GetSection(path)));
        }

        return services.BuildServiceProvider();
    }
}
