using System.Text.Json;

namespace NodeGroups.Tool.Tests;

/// <summary>A shared setting takes effect as it was typed, or the command says why it does not.</summary>
public sealed class SettingEffectTests
{
    private const string Listed = "feature_management:feature_flags";

    [TestCase("Limits:Max", "20", "'Limits:Max': \"10\" -> \"20\"")]
    [TestCase("Limits:Admins", """["ann","bob"]""", "'Limits:Admins:2': \"eve\" -> nothing")]
    [TestCase("Limits:Admins", "[]", "'Limits:Admins:0': \"ann\" -> nothing")]
    [TestCase(Listed, """[{"id":"B","enabled":true}]""", $"'{Listed}:1:id': \"B\" -> nothing")]
    [TestCase("Limits:Wait", "30", "\"00:00:10\" -> \"30\", which means 30 days")]
    [TestCase("Limits:Max", "null", "\"10\" -> nothing, which means 0")]
    [TestCase("Limits:Sub:Port", "\"44x\"", "which means nothing, because it is not a valid Int32")]
    [TestCase("Limits:Until", "\"01.02.2027\"", "which means 2 January 2027")]
    [TestCase("FeatureManagement:Lvie", "false", ":Lvie': nothing -> \"False\" (no source had this path)")]
    [TestCase("FeatureManagement: Live", "false", ": Live': nothing -> \"False\" (no source had this path)")]
    [TestCase("FeatureManagement:Live ", "false", ":Live ': nothing -> \"False\" (no source had this path)")]
    [TestCase("Logging:LogLevel:Default", "\"Error\"", "Logging:LogLevel:Default")]
    public async Task Write_should_print_its_effect(string key, string json, string effect)
    {
        await using SharingShop shop = await SharingShop.StartAsync();

        ToolRun run = await shop.SetAsync(key, json);

        Assert.That(run.Output, Does.Contain(effect).And.Not.Contain("Warning"));
        Assert.That((run.ExitCode, run.Lines[1][..7]), Is.EqualTo((0, "Copied:")));
    }

    [TestCase("Limits:Mxa", "5", "No options or feature flags read 'Limits:Mxa'.")]
    [TestCase("Limits:Mxa", "null", "read 'Limits:Mxa'. Check the spelling, unless")]
    [TestCase("Limits:Mxa", "[0,1,2,3,4,5,6]", "'Limits:Mxa:4' and 2 more.")]
    [TestCase("Limits:Sub__X", "5", "read 'Limits:Sub__X'.")]
    [TestCase("Limits", """{"Limits":{"Max":5}}""", "read 'Limits:Limits:Max'.")]
    [TestCase("FeatureManagement:Live", """{"enabled":false}""", "read 'FeatureManagement:Live:enabled'.")]
    [TestCase("FeatureManagement:B", "true", "under feature_management hides")]
    [TestCase("Limits:Admins", "\"ann,bob\"", "expect an array or an object at 'Limits:Admins'")]
    [TestCase("Limits:Sub:Fixed", "5", "The change to 'Limits:Sub:Fixed' is overridden")]
    [TestCase("Limits:Sub", "null", "The change to 'Limits:Sub:Fixed' is overridden")]
    public async Task Write_that_misses_its_aim_should_be_warned_of(string key, string json, string warning)
    {
        await using SharingShop shop = await SharingShop.StartAsync();

        ToolRun run = await shop.SetAsync(key, json);

        Assert.That(run.Lines, Has.Exactly(1).StartsWith("Warning: "));
        Assert.That(run.Lines[^1], Does.Contain(warning));
        Assert.That(run.ExitCode, Is.Zero);
    }

    [Test]
    public async Task Flag_with_filters_and_variants_should_get_no_warning([Values] bool mergesById)
    {
        await using SharingShop shop = await SharingShop.StartAsync(mergesById: mergesById);

        ToolRun run = await shop.SetAsync($"{Listed}:B", """
            {
              "id": "B", "enabled": true,
              "conditions": { "client_filters": [{ "name": "Percentage", "parameters": { "Value": 30 } }] },
              "variants": [{ "name": "big", "configuration_value": { "Size": 5 } }],
              "allocation": { "user": [{ "variant": "big", "users": ["ann"] }] }
            }
            """);

        Assert.That(run.Output, Does.Contain("Effect on shop:").And.Not.Contain("Warning"));
    }

    [Test]
    public async Task Merging_by_id_should_warn_only_of_a_removal_of_flags()
    {
        await using SharingShop shop = await SharingShop.StartAsync(mergesById: true);

        ToolRun merged = await shop.SetAsync($"{Listed}:B", """{"id":"B","enabled":true}""");
        ToolRun shortened = await shop.SetAsync(Listed, """[{"id":"B","enabled":true}]""");
        ToolRun emptied = await shop.SetAsync(Listed, "[]");

        Assert.That(merged.Output, Does.Not.Contain("Warning"));
        Assert.That(shortened.Output, Does.Contain("does not remove the flags of other configuration sources"));
        Assert.That(emptied.Output, Does.Contain("does not remove the flags of other configuration sources"));
    }

    [Test]
    public async Task Removal_should_print_what_it_uncovers()
    {
        await using SharingShop shop = await SharingShop.StartAsync();
        await shop.SetAsync("Limits:Max", "20");

        ToolRun run = await ToolRun.OfAsync(shop.Node, "values", "remove", "configuration", "Limits:Max", "--json");

        JsonElement path = run.Json.Single().GetProperty("setting").GetProperty("paths")[0];
        Assert.That($"{path.GetProperty("before")} {path.GetProperty("after")}", Is.EqualTo("20 10"));
    }

    [Test]
    public async Task Uncovered_item_of_a_file_should_not_be_called_new()
    {
        await using SharingShop shop = await SharingShop.StartAsync();
        await shop.SetAsync("Limits:Admins", "[]");

        ToolRun run = await ToolRun.OfAsync(shop.Node, "values", "remove", "configuration", "Limits:Admins");

        Assert.That(run.Output, Does.Contain("nothing -> \"eve\"").And.Not.Contain("no source"));
    }

    [TestCase("Shop", "null")]
    [TestCase("Shop:Password", "1")]
    [TestCase("Shop", """{"Password":1,"Prices":{"Tea":4}}""")]
    public async Task Settings_outside_the_shared_sections_should_not_be_revealed(string key, string json)
    {
        await using SharingShop shop = await SharingShop.StartAsync();

        ToolRun run = await shop.SetAsync(key, json, "--json");

        Assert.That(run.Output + run.Error, Does.Contain("it shares only").And.Not.Contain("secret"));
    }

    [Test]
    public async Task Texts_should_not_drive_the_terminal()
    {
        await using SharingShop shop = await SharingShop.StartAsync();

        ToolRun[] runs =
        [
            await shop.SetAsync("Limits", """{"a\u001b[2J\nforged":"\u009b2J\nforged"}"""),
            await shop.SetAsync("FeatureManagement:Live", "\"\\u001b[2J\\nforged\""),
            await ToolRun.OfAsync(shop.Node, "values", "list", "configuration"),
        ];

        Assert.That(
            runs.Select(run => run.Output + run.Error),
            Has.All.Contains("forged").And.None.Match("[\u001b\u009b]|\nforged"));
    }

    [Test]
    public async Task Large_value_should_print_a_part()
    {
        await using SharingShop shop = await SharingShop.StartAsync();
        string[] names = [$"a{string.Concat(Enumerable.Repeat("😀", 500))}", .. Enumerable.Repeat("x", 299)];

        ToolRun run = await shop.SetAsync("Limits:Admins", JsonSerializer.Serialize(names));

        Assert.That(run.Output, Does.Contain("…").And.Contain("and 250 more"));
    }
}
