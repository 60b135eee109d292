using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace NodeGroups.Tests;

/// <summary>The node's options follow .NET's options pattern.</summary>
internal sealed class OptionsPatternTests
{
    [Test]
    public void Callbacks_should_run_in_the_order_of_registration_and_before_PostConfigure()
    {
        List<string> steps = [];

        Programs.Application([], services => services
            .PostConfigure<NodeOptions>(_ => steps.Add("post"))
            .Configure<NodeOptions>(_ => steps.Add("first"))
            .AddNodeGroups(_ => steps.Add("second"))
            .Configure<NodeOptions>("named", _ => steps.Add("named"))
            .PostConfigure<NodeOptions>("named", _ => steps.Add("named"))
            .ConfigureAll<NodeOptions>(_ => steps.Add("third")));

        Assert.That(steps, Is.EqualTo(["first", "second", "third", "post"]));
    }

    [Test]
    public async Task Node_should_use_the_options_of_each_way(
        [Values("Configure", "PostConfigure", "section", "BindConfiguration", "service")] string way)
    {
        HostApplicationBuilder builder = CreateBuilder("Name=chosen");
        IServiceCollection services = builder.Services;
        _ = way switch
        {
            "Configure" => services.Configure<NodeOptions>(static options => options.Name = "chosen"),
            "PostConfigure" => services.PostConfigure<NodeOptions>(static options => options.Name = "chosen"),
            "section" => services.Configure<NodeOptions>(builder.Configuration.GetSection("NodeGroups")),
            "BindConfiguration" => services.AddOptions<NodeOptions>().BindConfiguration("NodeGroups").Services,
            _ => services.AddOptions<NodeOptions>()
                .Configure<IConfiguration>(static (options, all) => options.Name = all["NodeGroups:Name"]!).Services,
        };
        using IHost host = builder.Build();

        await host.StartAsync();

        Assert.That(host.GetNode().Name, Is.EqualTo("chosen"));
    }

    [Test]
    public void Configure_should_override_the_environment() => Assert.That(
        Programs.Application(
            Programs.Variables("NODEGROUPS_NAME=variable", "NODEGROUPS_SEEDS=variable:1"),
            static services => services.Configure<NodeOptions>(Programs.Section("Name=bound", "Seeds:0=bound:1"))),
        Has.Property("Name").EqualTo("bound").And.Property("Seeds").EqualTo(new[] { new NodeAddress("bound", 1) }));

    [Test]
    public void Bound_section_should_mean_the_same_as_for_AddNodeGroups() => Assert.That(
        Programs.Application([], static services =>
            Bind(services, Programs.Section("CallbackLease=24:00:00"))).CallbackLease,
        Is.EqualTo(TimeSpan.FromDays(1)));

    /// <summary>The binder that the compiler generates for Native AOT sets no address, but sets this
    /// property.</summary>
    [Test]
    public void Settings_that_the_binder_skips_should_apply_before_the_code_that_follows_it()
    {
        HostApplicationBuilder builder = CreateBuilder("Listen=10.0.0.5:7400", "Name=configured");
        builder.Services.Configure<NodeOptions>(options =>
        {
            options.SecuritySection = builder.Configuration.GetSection("NodeGroups:Security");
            options.Name = "code";
        });
        using IHost host = builder.Build();

        NodeOptions options = NodeGroupsServiceCollectionExtensions.Configure(host.Services);

        Assert.That((options.Listen, options.Name), Is.EqualTo((NodeAddress.Parse("10.0.0.5:7400"), "code")));
    }

    [Test]
    public void Section_of_another_configuration_should_not_be_replaced_by_that_of_the_application()
    {
        HostApplicationBuilder builder = CreateBuilder("Name=application");
        builder.Services.Configure<NodeOptions>(Programs.Section("Name=other"));
        using IHost host = builder.Build();

        NodeOptions options = NodeGroupsServiceCollectionExtensions.Configure(host.Services);

        Assert.That(options.Name, Is.EqualTo("other"));
        Assert.That(options.ConfigurationProblems, Is.Empty);
    }

    [TestCase("Zone=east", ExpectedResult = false)]
    [TestCase("Name=node", ExpectedResult = true)]
    public bool Binder_should_set_the_name_only_if_the_section_has_one(string setting) =>
        Programs.Application([], services => services.Configure<NodeOptions>(Programs.Section(setting))).Name == "node";

    [TestCase("Seed=a:1", "NodeGroups:Seed is not a setting. Did you mean NodeGroups:Seeds?")]
    [TestCase("Gossip:Retention=30", "NodeGroups:Gossip:Retention: '30' is not valid. Example: 00:01:00.")]
    [TestCase("Security:Keys=a", "NodeGroups:Security:Keys is not a setting. Did you mean NodeGroups:Security:Key?")]
    public void Mistake_in_a_bound_section_should_fail_the_startup_once(string setting, string problem)
    {
        foreach (bool isAlsoPassed in new[] { false, true })
        {
            HostApplicationBuilder builder = CreateBuilder(setting);
            builder.Services.AddOptions<NodeOptions>().BindConfiguration("NodeGroups");
            if (isAlsoPassed)
            {
                builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
            }

            using IHost host = builder.Build();

            NodeOptionsException? exception = Assert.ThrowsAsync<NodeOptionsException>(() => host.StartAsync());
            Assert.That(exception?.Problems, Has.One.EqualTo(problem));
        }
    }

    [Test]
    public async Task Bound_section_with_another_name_should_be_free_to_have_other_settings()
    {
        HostApplicationBuilder builder = CreateBuilder();
        builder.Configuration.AddInMemoryCollection([new("Shop:Name", "shop"), new("Shop:Currency", "EUR")]);
        builder.Services.AddOptions<NodeOptions>().BindConfiguration("Shop");
        using IHost host = builder.Build();

        await host.StartAsync();

        Assert.That(host.GetNode().Name, Is.EqualTo("shop"));
    }

    [Test]
    public async Task Validator_should_see_the_options_of_AddNodeGroups([Values] bool validatesOnStart)
    {
        using IHost valid = Build("east");
        using IHost invalid = Build("west");

        await valid.StartAsync();

        Assert.That(() => invalid.StartAsync(), Throws.Exception.With.Message.Contains("Only east."));

        IHost Build(string zone)
        {
            HostApplicationBuilder builder = CreateBuilder();
            OptionsBuilder<NodeOptions> rules = builder.Services.AddNodeGroups(options => options.Zone = zone)
                .AddOptions<NodeOptions>().Validate(static options => options.Zone == "east", "Only east.");
            _ = validatesOnStart ? rules.ValidateOnStart() : rules;
            return builder.Build();
        }
    }

    [Test]
    public void Callback_should_be_able_to_read_the_configured_options()
    {
        NodeOptions options = Programs.Application([], static services => services
            .Configure<NodeOptions>(static options => options.Zone = "east")
            .AddNodeGroups(static (provider, options) =>
                options.Name = provider.GetRequiredService<IOptions<NodeOptions>>().Value.Zone!));

        Assert.That(options.Name, Is.EqualTo("east"));
    }

    private static void Bind(IServiceCollection services, IConfigurationSection section)
    {
        IConfiguration all = new ConfigurationBuilder().AddInMemoryCollection(section.AsEnumerable()).Build();
        services.AddSingleton(all).AddOptions<NodeOptions>().BindConfiguration(section.Path);
    }

    private static HostApplicationBuilder CreateBuilder(params string[] settings)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(Programs.Section(settings).AsEnumerable());
        builder.Services.AddNodeGroups(static options => options.TransportFactory = new InMemoryNetwork());
        return builder;
    }
}
