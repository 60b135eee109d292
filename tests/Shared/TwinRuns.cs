using System.Globalization;

namespace NodeGroups.Tests;

/// <summary>
/// What the environment asks of twin tests. Such a test makes the same seeded calls with a framework alone and with our
/// line, and compares the outcomes. All have the category <see cref="Category"/>, by which the release check finds them.
/// </summary>
internal static class TwinRuns
{
    public const string Category = "Twin";

    /// <summary>The <c>host:port</c> of a Redis server for tests, from <c>TWIN_REDIS</c>, or null.</summary>
    public static string? Redis => Environment.GetEnvironmentVariable("TWIN_REDIS") is { Length: > 0 } address ? address : null;

    /// <summary>The first seed is <c>TWIN_SEED</c>, or 1.</summary>
    public static int FirstSeed => Read("TWIN_SEED") ?? 1;

    /// <summary>As many seeds as <c>TWIN_SEEDS</c> says, or else <paramref name="usualCount"/>.</summary>
    public static IEnumerable<int> Seeds(int usualCount) => Enumerable.Range(FirstSeed, Read("TWIN_SEEDS") ?? usualCount);

    /// <summary>The sentence that ends the message of a failure.</summary>
    public static string HowToRepeat(int seed) => $"TWIN_SEED={seed} TWIN_SEEDS=1 repeats this.";

    private static int? Read(string variable) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;
}
