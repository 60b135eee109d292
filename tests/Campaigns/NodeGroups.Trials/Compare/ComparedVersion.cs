using System.Diagnostics;
using System.Text.Json;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>One build of <c>tests/Hosts/ComparedApp</c>.</summary>
internal sealed class ComparedVersion(string path)
{
    public const string SmallHeap = "small-heap";

    /// <summary>Runs scenarios in one process. Those that do not fit a small heap have no result with one.</summary>
    public async Task<RunResult[]> RunAsync(string[] runs, CancellationToken cancellationToken)
    {
        if (runs.Length == 0)
        {
            return [];
        }

        string file = Path.GetTempFileName();
        try
        {
            await RunProgramAsync([file, .. runs], cancellationToken);
            return Array.ConvertAll(
                await File.ReadAllLinesAsync(file, cancellationToken), static line =>
                    JsonSerializer.Deserialize<RunResult>(line)!);
        }
        finally
        {
            File.Delete(file);
        }
    }

    private async Task RunProgramAsync(string[] arguments, CancellationToken cancellationToken)
    {
        using RunningProgram program = File.Exists(path)
            ? new(new ProcessStartInfo("dotnet", [path, .. arguments]))
            : throw new UsageException($"There is no program {path}.");
        int exitCode = await program.WaitForExitAsync(cancellationToken);
        if (exitCode != 0)
        {
            throw new InvalidOperationException($"{path} has ended with the exit code {exitCode}.");
        }
    }
}
