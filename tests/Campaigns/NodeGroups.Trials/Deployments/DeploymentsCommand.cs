using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The trial <c>deployments</c>: does to real processes what a platform does in an ordinary
/// week.</summary>
internal static class DeploymentsCommand
{
    private static readonly Option<string> s_program = Declare.Text(
        "--program",
        "The path of DeployedApp.dll. 'dotnet build -c Release tests/Hosts/DeployedApp' writes it to "
        + "artifacts/bin/DeployedApp/release.",
        isRequired: true);

    private static readonly Option<string> s_tutorial =
        Declare.Text("--tutorial", "The page whose appsettings.json the processes get.", "docs/getting-started.md");

    private static readonly Option<int> s_count = Declare.Number("--count", "The number of deployments.", 20, 1, 100);
    private static readonly Option<string> s_out = Declare.Text("--out", "A folder for the log of each process.");

    public static Experiment Command { get; } = new(
        "deployments",
        "Takes three processes of a web application through deployments under load.",
        [s_program, s_tutorial, s_count, s_out],
        RunAsync)
    {
        Details = """
            Ten kinds take turns, from a rolling deployment to short jobs. It needs Linux or macOS. The exit code is 1
            if a message, an invalidation or a value was lost, or if the job ran twice or not at all.
            """,
    };

    public static string FindFile(ParseResult arguments, Option<string> option) =>
        arguments.GetRequiredValue(option) is var path && File.Exists(path)
            ? path
            : throw new UsageException($"{option.Name}: there is no file {path}.");

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        int count = arguments.GetValue(s_count);
        string program = Path.GetFullPath(FindFile(arguments, s_program));
        string settings = ReadSettings(FindFile(arguments, s_tutorial));
        using EarlyEnd end = new(TimeSpan.FromMinutes(3 + count));
        await using DeploymentPlatform platform = new(program, settings, end.Token);
        List<string> problems = [];
        try
        {
            await new DeploymentPlan(platform, end.Token).RunAsync(count, error);
        }
        catch (Exception exception) when (exception is RecipeFailedException or OperationCanceledException)
        {
            problems.Add($"The deployments ended early: {exception.Message}");
        }

        if (arguments.GetValue(s_out) is { } folder)
        {
            platform.SaveLogs(folder);
        }

        DeploymentRules rules = new(platform.Instances.ConvertAll(one => new InstanceJournal(one)), platform.Faults);
        problems.AddRange(rules.FindProblems());
        problems.ForEach(output.WriteLine);
        output.WriteLine(
            $"{count} deployments, {platform.Instances.Count} processes: {rules.Deliveries} deliveries and "
            + $"{rules.Copies} copies of the values checked, {problems.Count} problems.");
        return problems.Count == 0 ? 0 : 1;
    }

    private static string ReadSettings(string page)
    {
        IEnumerable<string> lines = File.ReadLines(page)
            .SkipWhile(line => line != "<!-- file: appsettings.json -->").Skip(2).TakeWhile(line => line != "```");
        return string.Join('\n', lines) is { Length: > 0 } settings
            ? settings
            : throw new UsageException($"{page} shows no appsettings.json.");
    }
}
