using Microsoft.Extensions.DependencyInjection;
using Microsoft.FeatureManagement;

namespace NodeGroups.Tests;

/// <summary>Microsoft.FeatureManagement follows shared settings, with the traps that the manual names.</summary>
internal sealed class FeatureFlagTests
{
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

    [Test]
    public async Task False_should_not_switch_off_a_flag_with_filters_in_a_file()
    {
        await using SharedApplication application =
            Create("""{ "FeatureManagement": { "Beta": { "EnabledFor": [{ "Name": "AlwaysOn" }] } } }""");

        await application.StartAsync(("FeatureManagement:Beta", "false"));
        Assert.That(await IsBetaAsync(application), Is.True);

        await application.SetAsync("FeatureManagement:Beta", """{ "EnabledFor": [{ "Name": "" }] }""");
        Assert.That(await IsBetaAsync(application), Is.False);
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
    public async Task Shorter_array_should_keep_the_further_filters_of_a_file()
    {
        const string Never = """{ "Name": "Percentage", "Parameters": { "Value": 0 } }""";
        await using SharedApplication application =
            Create($$"""{ "FeatureManagement": { "Beta": { "EnabledFor": [{{Never}}, { "Name": "AlwaysOn" }] } } }""");

        await application.StartAsync(("FeatureManagement:Beta:EnabledFor", $"[{Never}]"));
        Assert.That(await IsBetaAsync(application), Is.True);

        await application.SetAsync("FeatureManagement:Beta:EnabledFor", $"[{Never}, {Never}]");
        Assert.That(await IsBetaAsync(application), Is.False);
    }

    private static SharedApplication Create(string file)
    {
        SharedApplication application = new(file);
        application.Builder.AddSharedConfiguration("FeatureManagement");
        application.Builder.Services.AddFeatureManagement();
        return application;
    }

    private static Task<bool> IsBetaAsync(SharedApplication application) =>
        application.Services.GetRequiredService<IFeatureManager>().IsEnabledAsync("Beta");
}
