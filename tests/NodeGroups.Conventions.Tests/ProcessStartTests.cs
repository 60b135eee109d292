using System.Text.RegularExpressions;

namespace NodeGroups.Conventions.Tests;

/// <summary>Tests, campaigns and benchmarks start processes through the harness, which ends them after a failure, too.
/// The programs in tests/Hosts leave processes behind on purpose.</summary>
public sealed partial class ProcessStartTests
{
    [Test]
    public void Processes_should_be_started_through_the_harness()
    {
        IEnumerable<string> places = Repository.Files(["tests", "benchmarks"], ".cs")
            .Where(path => !path.StartsWith("tests/Hosts/", StringComparison.Ordinal))
            .Where(path => BareStart().IsMatch(Repository.Read(path)));

        Assert.That(places, Is.Empty, "Use RunningProgram or OwnedProcess.Launch.");
    }

    // OwnedProcess inherits the static method, which returns a plain process there, too.
    [GeneratedRegex(@"\b(Owned)?Process\.Start\b|\bnew Process\s*[({]|\bProcess\?? \w+ = new\(")]
    private static partial Regex BareStart();
}
