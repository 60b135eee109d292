using System.CommandLine;
using System.Text.RegularExpressions;
using NodeGroups.Benchmarks;
using NodeGroups.Campaign;
using NodeGroups.Experiments;
using NodeGroups.Fuzzing;
using NodeGroups.Trials;

namespace NodeGroups.Conventions.Tests;

/// <summary>The commands of the documents name projects and options that exist. None is started here, as some run for
/// minutes; eng/check-release.sh runs short forms of them.</summary>
public sealed partial class CommandTests
{
    private static IEnumerable<TestCaseData> Commands =>
        from page in Repository.Files(["docs"], ".md")
            .Concat(["README.md", "CONTRIBUTING.md", "benchmarks/README.md", "tests/Campaigns/README.md"])
        where page != "docs/getting-started.md" // Its commands run in the reader's own project.
        from block in Block().Matches(Repository.Read(page))
        from line in block.Groups["code"].Value.Split('\n')
        where Start().IsMatch(line)
        select new TestCaseData(page, line.Split(" #")[0].TrimEnd());

    [TestCaseSource(nameof(Commands))]
    public void Command_should_name_a_project_and_options_that_exist(string page, string line)
    {
        Match command = CommandLine().Match(line);
        string project = command.Groups["project"].Value;
        string arguments = command.Groups["arguments"].Value;

        Assert.That(command.Success, page);
        Assert.That(
            File.Exists(Repository.Full(project)) || Repository.Files([project], ".csproj").Length > 0,
            $"{page}: there is no project {project}.");
        if (line.Contains("dotnet run ", StringComparison.Ordinal) && DeclarationOf(project, arguments) is { } root)
        {
            string typed = arguments.Split(" > ")[0];
            Assert.That(root.Parse(typed).Errors.Select(error => error.Message), Is.Empty, page);
        }
        else if (arguments.Length > 0 && HelpOf(project) is { } help)
        {
            IEnumerable<string> unknown = Option().Matches(arguments).Select(option => option.Value)
                .Except(Option().Matches(help).Select(option => option.Value));
            Assert.That(unknown, Is.Empty, $"{page}: the help does not name these options.");
        }
    }

    /// <summary>Returns the declared commands and options of a program; null if it has a parser of its own.</summary>
    private static Command? DeclarationOf(string project, string arguments) => project switch
    {
        "tests/Campaigns/NodeGroups.Campaign" => CampaignCommands.Root,
        "benchmarks/NodeGroups.Experiments" => ExperimentList.Root,
        "tests/Campaigns/NodeGroups.Fuzzing" => FuzzProgram.Root,
        "tests/Campaigns/NodeGroups.Trials" => TrialList.Root,
        "benchmarks/NodeGroups.Benchmarks" when arguments is [not '-', ..] => BenchmarkCommands.Root,
        _ => null,
    };

    /// <summary>Returns the help text in a program's sources; null if there is none.</summary>
    private static string? HelpOf(string project)
    {
        string sources = string.Concat(Repository.Files([project], ".cs").Select(Repository.Read));
        int start = sources.IndexOf($"Usage: {Path.GetFileName(project)} ", StringComparison.Ordinal);
        return start < 0 ? null : sources[start..sources.IndexOf("\"\"\"", start, StringComparison.Ordinal)];
    }

    [GeneratedRegex(@"```bash\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex(@"^([A-Z_]+=\S+ )*dotnet (build|run|test|publish)\b")]
    private static partial Regex Start();

    // The program's arguments stand after "--", or after its name if the line publishes it first.
    [GeneratedRegex(
        @"dotnet (build|run .*?--project|test|publish) (?<project>\S+)(.* (--|&& DIR/\w+) (?<arguments>.*))?")]
    private static partial Regex CommandLine();

    [GeneratedRegex(@"(?<![\w-])--[a-z][\w-]*")]
    private static partial Regex Option();
}
