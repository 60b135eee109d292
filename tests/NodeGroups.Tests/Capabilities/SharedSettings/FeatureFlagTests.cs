using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.FeatureManagement;

namespace NodeGroups.Tests;

/// <summary>Microsoft.FeatureManagement follows shared settings.</summary>
internal sealed class FeatureFlagTests
{
    private const string ForAll = """{ "EnabledFor": [{ "Name": "AlwaysOn" }] }""";
    private const string ForNone = """{ "EnabledFor": [{ "Name": "Percentage", "Parameters": { "Value": 0 } }] }""";
    private const string AlphaOnAndBetaOff = """
        { "feature_management": { "feature_flags": [{ "id": "Alpha", "enabled": true }, { "id": "Beta" }] } }
        """;

    [Test]
    public async Task Flag_should_follow_its_setting()
    {
        await using SharedApplication application = Create("{}");
        await application.StartAsync(("FeatureManagement:Beta", "true"));
        Assert.That(await IsBetaAsync(application), Is.True);

        await application.SetAsync("FeatureManagement:Beta", "false");
        Assert.That(await IsBetaAsync(application), Is.False);

        await application.SetAsync("FeatureManagement:Beta", """{ "EnabledFor": [{ "Name": "AlwaysOn" }] }""");
        Assert.That(await IsBetaAsync(application), Is.True);

        await application.SetAsync("FeatureManagement:Beta", null);
        Assert.That(await IsBetaAsync(application), Is.False);
    }

    [TestCase("true", ForNone)]
    [TestCase("true", """{ "EnabledFor": [] }""")]
    [TestCase(ForAll, "false")]
    [TestCase(ForAll, """{ "EnabledFor": [{ "Name": "" }] }""")]
    public async Task Shared_flag_should_switch_off_that_of_a_file(string inFile, string shared)
    {
        await using SharedApplication application = Create($$"""{ "FeatureManagement": { "Beta": {{inFile}} } }""");

        await application.StartAsync(("FeatureManagement:Beta", shared));
        Assert.That(await IsBetaAsync(application), Is.False);

        await application.SetAsync("FeatureManagement:Beta", null);
        Assert.That(await IsBetaAsync(application), Is.True);
    }

    [TestCase("FeatureManagement", $$"""{ "Beta": {{ForAll}} }""")]
    [TestCase("featuremanagement:BETA", ForAll)]
    public async Task False_should_switch_off_the_filter_of_an_earlier_key(string key, string json)
    {
        await using SharedApplication application = Create("{}");
        await application.StartAsync();

        await application.ReceiveAsync((key, json, 1), ("FeatureManagement:Beta", "false", 2));

        Assert.That(await IsBetaAsync(application), Is.False);
    }

    [Test]
    public async Task Files_should_still_merge_by_id_if_nothing_is_shared()
    {
        await using SharedApplication application = Create(AlphaOnAndBetaOff, mergesById: true);
        application.Builder.Configuration.AddInMemoryCollection(
        [
            new("feature_management:feature_flags:0:id", "Beta"),
            new("feature_management:feature_flags:0:enabled", "true"),
        ]);

        await application.StartAsync();

        Assert.That((await IsOnAsync(application, "Alpha"), await IsBetaAsync(application)), Is.EqualTo((true, true)));
    }

    [TestCase(false, ":Beta", """{ "id": "Beta", "enabled": true }""")]
    [TestCase(true, ":Beta", """{ "id": "Beta", "enabled": true }""")]
    [TestCase(true, "", """[{ "id": "Beta", "enabled": true }]""")]
    [TestCase(true, ":1:enabled", "true")]
    public async Task Listed_flag_should_change_alone(bool mergesById, string path, string json)
    {
        await using SharedApplication application = Create(AlphaOnAndBetaOff, mergesById);
        application.Builder.AddSharedConfiguration("feature_management");

        await application.StartAsync(($"feature_management:feature_flags{path}", json));

        Assert.That((await IsOnAsync(application, "Alpha"), await IsBetaAsync(application)), Is.EqualTo((true, true)));
    }

    [Test]
    public async Task Shared_part_of_a_flag_should_keep_the_rest([Values] bool mergesById)
    {
        await using SharedApplication application =
            Create($$"""{ "FeatureManagement": { "Beta": {{ForNone}} } }""", mergesById);

        await application.StartAsync(("FeatureManagement:Beta:EnabledFor:0:Parameters:Value", "100"));

        Assert.That(await IsBetaAsync(application), Is.True);
    }

    [Test]
    public async Task Request_should_not_meet_a_flag_on_trial([Values] bool mergesById)
    {
        await using SharedApplication application = Create("{}", mergesById);
        Task<bool>? seenMeanwhile = null;
        application.AddLimits().PostConfigure(_ =>
        {
            if (application.Configuration["FeatureManagement:Off"] == "ture")
            {
                Thread request = new(() => seenMeanwhile = IsBetaAsync(application));
                request.Start();
                request.Join();
            }
        });

        await application.StartAsync(("FeatureManagement", """{ "Beta": true, "Off": "ture" }"""));

        Assert.That((await seenMeanwhile!, await IsBetaAsync(application)), Is.EqualTo((false, false)));
    }

    [Test]
    public async Task Flag_of_the_other_schema_should_hide_a_shared_one()
    {
        await using SharedApplication application =
            Create("""{ "feature_management": { "feature_flags": [{ "id": "Beta", "enabled": false }] } }""");
        application.Builder.AddSharedConfiguration("feature_management");

        await application.StartAsync(("FeatureManagement:Beta", "true"));
        Assert.That(await IsBetaAsync(application), Is.False);

        await application.SetAsync("feature_management:feature_flags:0:enabled", "true");
        Assert.That(await IsBetaAsync(application), Is.True);
    }

    [Test]
    public async Task Shorter_array_should_remove_the_further_filters_of_a_file([Values] bool mergesById)
    {
        const string Never = """{ "Name": "Percentage", "Parameters": { "Value": 0 } }""";
        await using SharedApplication application = Create(
            $$"""{ "FeatureManagement": { "Beta": { "EnabledFor": [{{Never}}, { "Name": "AlwaysOn" }] } } }""",
            mergesById);

        await application.StartAsync(("FeatureManagement:Beta", ForNone));
        Assert.That(await IsBetaAsync(application), Is.False);

        await application.SetAsync("FeatureManagement:Beta", null);
        Assert.That(await IsBetaAsync(application), Is.True);
    }

    [Test]
    public async Task Flag_in_a_shared_list_should_not_get_the_conditions_at_its_index([Values] bool mergesById)
    {
        const string File = """
            { "feature_management": { "feature_flags": [{ "id": "Beta", "enabled": true,
              "conditions": { "client_filters": [{ "name": "Percentage", "parameters": { "Value": 0 } }] } }] } }
            """;
        await using SharedApplication application = Create(File, mergesById);
        application.Builder.AddSharedConfiguration("feature_management");

        await application.StartAsync(("feature_management:feature_flags", """[{ "id": "Beta", "enabled": true }]"""));

        Assert.That(await IsBetaAsync(application), Is.True);
    }

    private static SharedApplication Create(string file, bool mergesById = false)
    {
        SharedApplication application = new(file);
        application.Builder.AddSharedConfiguration("FeatureManagement");
        application.Builder.Services.AddFeatureManagement();
        application.Builder.Services.Configure<ConfigurationFeatureDefinitionProviderOptions>(
            options => options.CustomConfigurationMergingEnabled = mergesById);
        return application;
    }

    private static Task<bool> IsBetaAsync(SharedApplication application) => IsOnAsync(application, "Beta");

    private static Task<bool> IsOnAsync(SharedApplication application, string flag) =>
        application.Services.GetRequiredService<IFeatureManager>().IsEnabledAsync(flag);
}
