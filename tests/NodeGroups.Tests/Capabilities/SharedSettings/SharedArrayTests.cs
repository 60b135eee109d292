using Microsoft.Extensions.Configuration;

namespace NodeGroups.Tests;

/// <summary>A shared array replaces everything at and below its path.</summary>
internal sealed class SharedArrayTests
{
    private const string Routes = """[{ "A": 1, "B": [{ "C": 2 }, { "C": 3 }] }, { "A": 4 }]""";

    [TestCase("Limits:Routes", """[{ "A": 5 }]""", "0:A=5")]
    [TestCase("Limits:Routes", "[{}]", "")]
    [TestCase("Limits:Routes", """[[{ "A": 5 }], 6]""", "0:0:A=5 1=6")]
    [TestCase("Limits", """{ "Routes": [{ "B": [{ "D": 5 }] }] }""", "0:B:0:D=5")]
    [TestCase("Limits:Routes:0", """{ "B": [{ "D": 5 }] }""", "0:A=1 0:B:0:D=5 1:A=4")]
    [TestCase("Limits:Routes:1:A", "5", "0:A=1 0:B:0:C=2 0:B:1:C=3 1:A=5")]
    public async Task Array_should_replace_that_of_a_file_or_an_earlier_key(string key, string json, string expected)
    {
        await using SharedApplication overFile = new($$"""{ "Limits": { "Routes": {{Routes}} } }""");
        await using SharedApplication overKey = new();
        await overFile.StartAsync();
        await overKey.StartAsync();

        await overFile.ReceiveAsync((key, json, 2));
        await overKey.ReceiveAsync(("limits:routes", Routes, 1), (key, json, 2));

        Assert.That((ListRoutes(overFile), ListRoutes(overKey)), Is.EqualTo((expected, expected)));
        Assert.That(overFile.Configuration["Limits:Routes:0:B:1:C"], Is.EqualTo(json == "5" ? "3" : null));
    }

    private static string ListRoutes(SharedApplication application) => string.Join(
        ' ',
        application.Configuration.GetSection("Limits:Routes").AsEnumerable(makePathsRelative: true)
            .Where(setting => setting.Value is not null)
            .Select(setting => $"{setting.Key}={setting.Value}")
            .Order(StringComparer.Ordinal));
}
