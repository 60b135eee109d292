using System.Text.RegularExpressions;

namespace NodeGroups.Conventions.Tests;

/// <summary>The simulations of tests run the flow control of real nodes.</summary>
public sealed partial class SimulationSetupTests
{
    /// <summary>These programs reference no test project, so they set the option themselves.</summary>
    private const string Campaigns = "tests/Campaigns";

    /// <summary>The files that may call the constructor, and why.</summary>
    private static readonly Dictionary<string, string> s_excused = new()
    {
        ["TestSimulation.cs"] = "sets UseRuns for all other tests",
        ["GoldenTranscriptTests.cs"] = "holds the public default",
        ["ContractRun.cs"] = "uses runs with every other seed",
        ["FaultyStreams.cs"] = "uses runs with every other seed",
    };

    [Test]
    public void Tests_should_create_simulations_in_one_place()
    {
        IEnumerable<string?> creators = FindCreators("tests").Except(FindCreators(Campaigns)).Select(Path.GetFileName);

        Assert.That(creators, Is.EquivalentTo(s_excused.Keys), "Call TestSimulation.Create instead.");
    }

    [Test]
    public void Campaigns_should_use_runs()
    {
        IEnumerable<string> withoutRuns = FindCreators(Campaigns)
            .Where(path => !Repository.Read(path).Contains("UseRuns = true", StringComparison.Ordinal));

        Assert.That(withoutRuns, Is.Empty);
    }

    private static IEnumerable<string> FindCreators(string folder) =>
        Repository.Files([folder], ".cs").Where(path => ConstructorCall().IsMatch(Repository.Read(path)));

    [GeneratedRegex(
        """
        (?<!") new \s+ (\w+\.)* Simulation \(                                      # with the type, but not as a text
        | \b Simulation \?? \s+ \w+ \s* (\([^)]*\) | \{[^}]*\})? \s* =>? \s* new \(  # in a declaration
        | \b _? [Ss]imulation \s* = \s* new \(                                     # in an assignment
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex ConstructorCall();
}
