using System.Collections.Concurrent;
using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The system test <c>restarts</c>: a graceful stop loses nothing that the application still sends.</summary>
internal static class RestartsCommand
{
    private const string Settings = """{ "NodeGroups": { "Security": { "KeyFile": "cluster.key" } } }""";

    private static readonly Option<string> s_program = Declare.Text(
        "--program",
        "The path of EveryIntegration.dll. 'dotnet build -c Release tests/Hosts/EveryIntegration' writes it to "
        + "artifacts/bin/EveryIntegration/release.",
        isRequired: true);

    private static readonly Option<int> s_count = Declare.Number("--count", "The rolling restarts, each of all three processes.", 10, 1, 100);
    private static readonly Option<string> s_out = Declare.Text("--out", "A folder for the log of each process.");

    public static Experiment Command { get; } = new(
        "restarts",
        "Restarts three web processes with every integration while their handlers send.",
        [s_program, s_count, s_out],
        RunAsync)
    {
        Details = """
            It prints how long each stop took, and needs Linux or macOS. The exit code is 1 if a request or a call
            failed, a copy stayed stale, or a connected client of the hub missed a message.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        int count = arguments.GetValue(s_count);
        string program = Path.GetFullPath(DeploymentsCommand.FindFile(arguments, s_program));
        using EarlyEnd end = new(TimeSpan.FromMinutes(3 + (2 * count)));
        await using DeploymentPlatform platform = new(program, Settings, end.Token) { Arguments = ["serve"] };
        ConcurrentQueue<string> problems = [];
        try
        {
            await new RollingRestarts(platform, output, problems.Enqueue, end.Token).RunAsync(count);
        }
        catch (Exception exception) when (exception is RecipeFailedException or OperationCanceledException)
        {
            problems.Enqueue($"The restarts ended early: {exception.Message}");
        }

        if (arguments.GetValue(s_out) is { } folder)
        {
            platform.SaveLogs(folder);
        }

        problems.ToList().ForEach(output.WriteLine);
        output.WriteLine($"{count} rolling restarts, {platform.Instances.Count} processes: {problems.Count} problems.");
        return problems.IsEmpty ? 0 : 1;
    }
}
