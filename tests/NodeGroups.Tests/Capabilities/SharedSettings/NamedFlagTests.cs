using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.FeatureManagement;

namespace NodeGroups.Tests;

/// <summary>A flag that is shared by name replaces every item with its ID in the list of flags.</summary>
internal sealed class NamedFlagTests
{
    private const string Listed = "feature_management:feature_flags";
    private const string BetaOn = """{ "id": "Beta", "enabled": true }""";

    [TestCase("""[{ "id": "Alpha" }, { "id": "Beta" }]""", "Beta")]
    [TestCase("""[{ "id": "Alpha" }, { "id": "BETA" }]""", "beta")]
    [TestCase("""[{ "id": "Alpha" }, { "id": "Beta" }]""", "another-name")]
    [TestCase("""[{ "id": "Beta" }, { "id": "Alpha" }, { "id": "Beta" }]""", "Beta")]
    [TestCase("""{ "0": { "id": "Alpha" }, "Old": { "id": "Beta" } }""", "Beta")]
    public async Task Flag_should_replace_that_of_a_file_until_it_is_removed(string inFile, string name)
    {
        await using SharedApplication application = Create(inFile);
        await application.StartAsync();
        string before = await ListFlagsAsync(application);

        await application.SetAsync($"{Listed}:{name}", BetaOn);
        Assert.That(await ListFlagsAsync(application), Is.EqualTo("Alpha=False Beta=True"));

        await application.SetAsync($"{Listed}:{name}", null);
        Assert.That(await ListFlagsAsync(application), Is.EqualTo(before));
    }

    [Test]
    public async Task Flag_should_replace_that_of_a_shared_list()
    {
        await using SharedApplication application = Create("[]");
        await application.StartAsync();

        await application.ReceiveAsync(
            (Listed, """[{ "id": "Beta" }, { "id": "Alpha" }]""", 1), ($"{Listed}:Beta", BetaOn, 2));

        Assert.That(await ListFlagsAsync(application), Is.EqualTo("Alpha=False Beta=True"));
    }

    [Test]
    public async Task Flag_should_keep_an_item_whose_id_a_later_source_has_changed()
    {
        await using SharedApplication application = Create("""[{ "id": "Beta" }]""");
        application.Builder.Configuration.AddInMemoryCollection([new($"{Listed}:0:id", "Alpha")]);

        await application.StartAsync(($"{Listed}:Beta", BetaOn));

        Assert.That(await ListFlagsAsync(application), Is.EqualTo("Alpha=False Beta=True"));
    }

    [Test]
    public async Task Flag_with_two_names_should_be_listed_once([Values] bool mergesById)
    {
        await using SharedApplication application = Create("""[{ "id": "Alpha" }, { "id": "Beta" }]""");
        application.Builder.Services.Configure<ConfigurationFeatureDefinitionProviderOptions>(
            options => options.CustomConfigurationMergingEnabled = mergesById);

        await application.StartAsync(($"{Listed}:Beta", """{ "id": "Beta" }"""), ($"{Listed}:Copy", BetaOn));

        Assert.That(await ListFlagsAsync(application), Is.EqualTo("Alpha=False Beta=True"));
    }

    private static SharedApplication Create(string flags)
    {
        SharedApplication application = new($$"""{ "feature_management": { "feature_flags": {{flags}} } }""");
        application.Builder.AddSharedConfiguration("feature_management");
        application.Builder.Services.AddFeatureManagement();
        return application;
    }

    private static async Task<string> ListFlagsAsync(SharedApplication application)
    {
        IFeatureManager manager = application.Services.GetRequiredService<IFeatureManager>();
        List<string> flags = [];
        await foreach (string name in manager.GetFeatureNamesAsync())
        {
            flags.Add($"{name}={await manager.IsEnabledAsync(name)}");
        }

        return string.Join(' ', flags.Order(StringComparer.Ordinal));
    }
}
