using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using static NodeGroups.Tests.SharedApplication;

namespace NodeGroups.Tests;

/// <summary>The configuration follows the shared settings of its sections.</summary>
internal sealed class SharedSettingTests
{
    [Test]
    public async Task Monitor_should_follow_a_value_and_its_removal()
    {
        await using SharedApplication application = new();
        application.AddLimits();
        await application.StartAsync();
        Assert.That(application.Current.Max, Is.EqualTo(10));

        await application.SetAsync("Limits:Max", "100");
        Assert.That((application.Current.Min, application.Current.Max), Is.EqualTo((1, 100)));

        await application.SetAsync("Limits:Max", null);
        Assert.That(application.Current.Max, Is.EqualTo(10));
    }

    [Test]
    public async Task Hosted_service_should_start_with_the_settings()
    {
        await using SharedApplication application = new();
        application.AddLimits();
        application.Builder.Services.Insert(0, ServiceDescriptor.Singleton<IHostedService, Reader>());

        await application.StartAsync(("Limits:Max", "100"));

        Assert.That(application.Services.GetServices<IHostedService>().OfType<Reader>().Single().Max, Is.EqualTo(100));
    }

    [Test]
    public async Task Settings_of_one_batch_should_change_together()
    {
        await using SharedApplication application = new();
        application.AddLimits();
        await application.StartAsync();
        ConcurrentQueue<(int, int, string?)> seen = [];
        application.Services.GetRequiredService<IOptionsMonitor<Limits>>()
            .OnChange(limits => seen.Enqueue((limits.Min, limits.Max, limits.Unit)));

        await application.ReceiveAsync(("Limits", """{ "Min": 2, "Max": 20 }""", 1), ("Limits:Unit", "\"kg\"", 2));

        Assert.That(seen.Distinct(), Is.EqualTo([(2, 20, "kg")]));
    }

    [Test]
    public async Task Latest_entry_should_decide_a_path()
    {
        await using SharedApplication application = new();
        await application.StartAsync();

        await application.ReceiveAsync(
            ("Limits:Max", "3", 30), ("limits:max", "2", 20), ("Limits", """{ "Min": 4, "Max": 1 }""", 10));
        Assert.That(application.Configuration["Limits:Max"], Is.EqualTo("3"));

        await application.SetAsync("Limits:Max", null);
        Assert.That(application.Configuration["Limits:Max"], Is.EqualTo("2"));

        await application.ReceiveAsync(("Limits", """{ "Max": 5 }""", 40));
        Assert.That(application.Configuration["Limits:Max"], Is.EqualTo("5"));
        Assert.That(application.Configuration["Limits:Min"], Is.EqualTo("1"));
    }

    [Test]
    public async Task Value_should_be_flattened_as_a_file_is()
    {
        const string Value = """
            { "a": [1, 2.50, { "b": null }], "c": {}, "d": [], "e": true, "f": "x\u00e4", "g:h": 1e3, "7": 1 }
            """;
        await using SharedApplication application = new("{}");
        await application.StartAsync(("Limits", Value));
        IConfiguration file = new ConfigurationBuilder()
            .AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes($$"""{ "Limits": {{Value}} }""")))
            .Build();

        Assert.That(application.Configuration.AsEnumerable(), Is.EqualTo(file.AsEnumerable()));
    }

    [Test]
    public async Task Array_should_be_bound_in_order()
    {
        await using SharedApplication application = new("""{ "Limits": { "Steps": [-1, -1, -1] } }""");
        application.AddLimits();

        await application.StartAsync(("Limits:Steps", $"[{string.Join(',', Enumerable.Range(0, 12))}]"));

        Assert.That(application.Current.Steps, Is.EqualTo(Enumerable.Range(0, 12)));
    }

    [TestCase("[1, 2]", new[] { 1, 2 })]
    [TestCase("[]", new int[0])]
    [TestCase("null", new int[0])]
    public async Task Array_should_replace_that_of_a_file(string json, int[] expected)
    {
        await using SharedApplication application = new("""{ "Limits": { "Steps": [1, 2, 3] } }""");
        application.AddLimits();

        await application.StartAsync(("Limits:Steps", json));

        Assert.That(application.Current.Steps, Is.EqualTo(expected));
        Assert.That(application.Configuration["Limits:Steps:2"], Is.Null);
    }

    [Test]
    public async Task Only_a_hidden_setting_should_be_bound_as_null()
    {
        await using SharedApplication application = new("""{ "Limits": { "Min": 1 } }""");
        application.Builder.Services.Configure<Limits>(limits => (limits.Min, limits.Unit) = (3, "kg"));
        application.AddLimits();
        await application.StartAsync();

        await application.ReceiveAsync(("Limits", "null", 1), ("Limits:Max", "5", 2));

        Assert.That((application.Current.Min, application.Current.Unit), Is.EqualTo((0, "kg")));
    }

    [Test]
    public async Task Key_should_keep_the_letter_case_of_the_file()
    {
        await using SharedApplication application = new();

        await application.StartAsync(("limits:MAX", "5"));

        Assert.That(
            application.Configuration.GetSection("Limits").GetChildren().Select(child => child.Key),
            Is.EqualTo(["Max", "Min"]));
    }

    [Test]
    public async Task Value_above_a_shared_section_should_hide_nothing()
    {
        await using SharedApplication application = new("""{ "Shop": { "Database": "own" } }""");
        application.Builder.AddSharedConfiguration("Shop:Prices");

        await application.StartAsync(("Shop", "null"), ("Shop:Database:Other", "1"));

        Assert.That(application.Configuration["Shop:Database"], Is.EqualTo("own"));
    }

    [Test]
    public async Task Other_sections_should_not_apply()
    {
        await using SharedApplication application = new("""{ "Shop": { "Database": "own" } }""");
        application.Builder.AddSharedConfiguration("shop:prices");

        await application.StartAsync(
            ("Shop", """{ "Prices": { "Tea": 3 }, "Database": "other" }"""), ("LimitsOfOthers\n", "1"));
        await application.SetAsync("Limits:Max", "2");

        Assert.That(
            application.Configuration.AsEnumerable().Where(one => one is { Value: not null, Key: not "Mark" })
                .Select(one => $"{one.Key}={one.Value}"),
            Is.EquivalentTo(["Shop:Prices:Tea=3", "Shop:Database=own", "Limits:Max=2"]));
        Assert.That(
            await application.ReadLogAsync(1741),
            Has.Length.EqualTo(2).And.One.Contains("Shop:Database").And.One.Contains("LimitsOfOthers\ufffd,"));
        Assert.That(application.Report.RejectedSettings, Is.Zero);
    }

    [Test]
    public async Task Assignment_of_the_application_should_stay_below_a_shared_setting()
    {
        await using SharedApplication application = new();
        await application.StartAsync(("Limits:Max", "100"));

        application.Configuration["Limits:Max"] = "20";
        Assert.That(application.Configuration["Limits:Max"], Is.EqualTo("100"));

        await application.SetAsync("Limits:Max", null);
        Assert.That(application.Configuration["Limits:Max"], Is.EqualTo("20"));
    }

    [TestCase(new string[0], "at least one")]
    [TestCase(new[] { "Limits", "nodegroups" }, "cannot be shared")]
    [TestCase(new[] { "NodeGroups:Security" }, "cannot be shared")]
    [TestCase(new[] { "" }, "not a valid section name")]
    [TestCase(new[] { "Limits:" }, "not a valid section name")]
    [TestCase(new[] { " Limits" }, "not a valid section name")]
    public void Wrong_sections_should_be_refused(string[] sections, string message) => Assert.That(
        () => Host.CreateEmptyApplicationBuilder(settings: null).AddSharedConfiguration(sections),
        Throws.ArgumentException.With.Message.Contains(message));

    [Test]
    public async Task Start_without_a_node_should_name_the_remedy()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.AddSharedConfiguration("Limits");
        using IHost host = builder.Build();

        await Assert.ThatAsync(
            () => host.StartAsync(), Throws.InvalidOperationException.With.Message.Contains("AddNodeGroups"));
    }
}
