using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.FeatureManagement;

namespace NodeGroups.Tests;

/// <summary>Mistyped flags of Microsoft.FeatureManagement are left out, and no others.</summary>
internal sealed class WrongFlagTests
{
    private const string Beta = "FeatureManagement:Beta";

    private static IEnumerable<TestCaseData> Mistakes =>
    [
        new("\"ture\"", "'ture' is neither true nor false"),
        new("""{ "EnabledFor": "ture" }""", "'ture' is neither true nor false"),
        new("""{ "RequirementType": "Some", "EnabledFor": [{ "Name": "AlwaysOn" }] }""", "'Some'"),
        new("""{ "EnabledFor": [{ "Name": "AlwaysOn" }, { "Name": "Percentge" }] }""",
            "no feature filter named 'Percentge'"),
        new(With("PercentageFilter"), "no feature filter named 'PercentageFilter'"),
        new(With("Other.Percentage"), "no feature filter named 'Other.Percentage'"),
        new(With("Percentage", """{ "Value": "abc" }"""), "Value"),
        new(With("Percentage", """{ "Value": 500 }"""), "not between 0 and 100"),
        new("""{ "EnabledFor": ["AlwaysOn"] }""", "has no name"),
        new("""{ "EnabledFor": { "Name": "AlwaysOn" } }""", "has no name"),
        new(With("TimeWindow", """{ "Start": "2026-13-01" }"""), "Start"),
        new(With("TimeWindow", """{ "Start": "2020-01-01", "Recurrence": { "Range": { "Type": 0 } } }"""), "End"),
        new(With("Targeting"), "Audience"),
        new(With("Targeting", """{ "Audience": { "DefaultRolloutPercentage": 101 } }"""), "range"),
        new(With("Targeting", """{ "Audience": { "Groups": [{ "Name": "a", "RolloutPercentage": -1 }] } }"""), "range"),
        new(With("Targeting", """{ "Audience": { "Groups": [{ "RolloutPercentage": 5 }] } }"""), "has no name"),
    ];

    [TestCaseSource(nameof(Mistakes))]
    public async Task Mistyped_flag_should_keep_its_last_good_value(string flag, string reason)
    {
        await using SharedApplication application = Create();
        application.Builder.Services.AddFeatureManagement();
        await application.StartAsync((Beta, "true"));

        await application.SetAsync(Beta, flag);

        Assert.That(await IsOnAsync(application), Is.True);
        string[] lines = await application.ReadLogAsync(1740);
        Assert.That(lines.Single(), Does.Contain("The flag 'Beta'").And.Contain(reason));
    }

    [Test]
    public async Task Every_spelling_of_a_filter_should_apply_without_an_evaluation()
    {
        await using SharedApplication application = Create();
        application.Builder.Services.AddFeatureManagement().AddFeatureFilter<CountingFilter>();
        string[] names = ["AlwaysOn", "on", "percentage", "Microsoft.Percentage", "TimeWindow", "counting"];
        await application.StartAsync(
            [.. names.Select(name => ($"FeatureManagement:{name}", With(name, """{ "Value": 5 }""")))]);

        CountingFilter filter = application.Services.GetServices<IFeatureFilterMetadata>()
            .OfType<CountingFilter>().Single();
        Assert.That((application.Report.RejectedSettings, filter.Count), Is.EqualTo((0, 0)));
        foreach (string name in names)
        {
            await IsOnAsync(application, name);
        }

        Assert.That(filter.Count, Is.EqualTo(1));
    }

    [TestCase("""{ "id": "Beta", "enabled": "ture" }""")]
    [TestCase("""{ "conditions": { "client_filters": [{ "name": "Percentge" }] } }""")]
    [TestCase("""{ "allocation": { "percentile": [{ "variant": "a", "from": 0, "to": "half" }] } }""")]
    [TestCase("""{ "allocation": { "percentile": [{ "variant": "a", "from": 0, "to": 101 }] } }""")]
    public async Task Mistyped_flag_of_the_other_schema_should_be_left_out(string flag)
    {
        await using SharedApplication application =
            Create("""{ "feature_management": { "feature_flags": [{ "id": "Beta", "enabled": true }] } }""");
        application.Builder.AddSharedConfiguration("feature_management").Services.AddFeatureManagement();

        await application.StartAsync(("feature_management:feature_flags:0", flag));

        Assert.That((await IsOnAsync(application), application.Report.RejectedSettings), Is.EqualTo((true, 1)));
    }

    [Test]
    public async Task Flag_that_is_broken_in_a_file_should_neither_hide_nor_block_another()
    {
        await using SharedApplication application =
            Create("""{ "FeatureManagement": { "Alpha": { "RequirementType": "Some" } } }""");
        application.Builder.Services.AddFeatureManagement();

        await application.StartAsync((Beta, With("Percentge")), ("FeatureManagement:Gamma", "true"));

        Assert.That((await IsOnAsync(application), application.Report.RejectedSettings), Is.EqualTo((false, 1)));
        Assert.That(await IsOnAsync(application, "Gamma"), Is.True);
    }

    [Test]
    public async Task Unknown_filter_should_apply_if_the_application_ignores_it()
    {
        await using SharedApplication application = Create();
        application.Builder.Services.AddFeatureManagement();
        application.Builder.Services.Configure<FeatureManagementOptions>(
            options => options.IgnoreMissingFeatureFilters = true);
        await application.StartAsync((Beta, "true"));

        await application.SetAsync(Beta, With("OfAnotherApplication"));

        Assert.That((await IsOnAsync(application), application.Report.RejectedSettings), Is.EqualTo((false, 0)));
    }

    [TestCase(false, 2)]
    [TestCase(true, 1)]
    public async Task Scoped_filters_should_be_checked_unless_they_need_a_request(bool needsRequest, int rejected)
    {
        await using SharedApplication application = Create();
        application.Builder.ConfigureContainer(new DefaultServiceProviderFactory(new() { ValidateScopes = true }));
        application.Builder.Services.AddScopedFeatureManagement();
        application.Builder.Services.AddScoped<IFeatureFilterMetadata>(
            _ => needsRequest ? throw new InvalidOperationException("No request.") : new CountingFilter());

        await application.StartAsync(
            (Beta, With("Counting")), ("FeatureManagement:A", With("Cuonting")), ("FeatureManagement:B", "1"));

        Assert.That(application.Configuration[$"{Beta}:EnabledFor:0:Name"], Is.EqualTo("Counting"));
        Assert.That(application.Report.RejectedSettings, Is.EqualTo(rejected));
    }

    [Test]
    public async Task Flags_in_a_section_of_another_name_should_be_checked()
    {
        await using SharedApplication application = Create();
        application.Builder.AddSharedConfiguration("Flags").Services
            .AddFeatureManagement(application.Configuration.GetSection("Flags"));

        await application.StartAsync(("Flags:Beta", "true"), ("Flags:A", With("Percentge")), ("Flags:B", "1"));

        Assert.That((await IsOnAsync(application), application.Report.RejectedSettings), Is.EqualTo((true, 2)));
    }

    [Test]
    public async Task Flags_should_be_checked_if_the_library_merges_the_sources_itself()
    {
        await using SharedApplication application = Create();
        application.Builder.Services.AddFeatureManagement();
        application.Builder.Services.Configure<ConfigurationFeatureDefinitionProviderOptions>(
            options => options.CustomConfigurationMergingEnabled = true);

        await application.StartAsync((Beta, "true"), ("FeatureManagement:A", With("Percentge")));

        Assert.That((await IsOnAsync(application), application.Report.RejectedSettings), Is.EqualTo((true, 1)));
    }

    [Test]
    public async Task Application_without_the_library_should_accept_any_text()
    {
        await using SharedApplication application = Create();

        await application.StartAsync((Beta, "\"ture\""));

        Assert.That(application.Configuration[Beta], Is.EqualTo("ture"));
    }

    private static string With(string filter, string parameters = "{}") =>
        $$"""{ "EnabledFor": [{ "Name": "{{filter}}", "Parameters": {{parameters}} }] }""";

    private static SharedApplication Create(string file = "{}")
    {
        SharedApplication application = new(file);
        application.Builder.AddSharedConfiguration("FeatureManagement");
        return application;
    }

    private static Task<bool> IsOnAsync(SharedApplication application, string flag = "Beta") =>
        application.Services.GetRequiredService<IFeatureManager>().IsEnabledAsync(flag);

    internal sealed class CountingFilter : IFeatureFilter
    {
        public int Count { get; private set; }

        public Task<bool> EvaluateAsync(FeatureFilterEvaluationContext context) => Task.FromResult(++Count > 0);
    }
}
