using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Cluster;

/// <summary>Runs this program again with a runtime that is set up for very many nodes in one process.</summary>
/// <remarks>The runtime reads these settings only at its start, and they would slow a small run down.</remarks>
internal static class TunedRestart
{
    private const int UntunedLimit = 300;
    private const int TerminateSignal = 15;

    private static readonly Dictionary<string, string> s_settings = new()
    {
        // Each garbage collection pauses all nodes, so allocate 256 MiB between two. The value is hexadecimal.
        ["DOTNET_GCgen0size"] = "10000000",

        // Collect on several cores, but limit the heaps, because each needs its own 256 MiB.
        ["DOTNET_gcServer"] = "1",
        ["DOTNET_GCHeapCount"] = "4",
        ["DOTNET_GCDynamicAdaptationMode"] = "0",

        // Optimize hot code at once. Otherwise, the launch could take so long that joins time out.
        ["DOTNET_TC_CallCountingDelayMs"] = "0",

        // Idle threads sleep at once. They would spin after each of a thousand probes a second.
        ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
    };

    public static bool IsNeeded(ClusterArguments arguments) =>
        arguments is { Mode: ClusterMode.InProcess, Nodes: > UntunedLimit }
        && s_settings.Keys.Any(name => Environment.GetEnvironmentVariable(name) is null);

    /// <returns>The exit code of the new process.</returns>
    public static async Task<int> RunAsync(string[] args)
    {
        string program = Environment.ProcessPath!;
        bool isHosted = Path.GetFileNameWithoutExtension(program) == "dotnet";
        ProcessStartInfo start = new(program, isHosted ? Environment.GetCommandLineArgs() : args);
        foreach ((string name, string value) in s_settings)
        {
            start.Environment.TryAdd(name, value);
        }

        using Process run = Process.Start(start)!;

        // Ctrl+C reaches both processes, and the new one reports what it has measured so far.
        using PosixSignalRegistration interrupt =
            PosixSignalRegistration.Create(PosixSignal.SIGINT, context => context.Cancel = true);
        using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, context =>
        {
            // Windows notifies both processes, so there is nothing to forward.
            context.Cancel = OperatingSystem.IsWindows() || SendSignal(run.Id, TerminateSignal) == 0;
        });
        await run.WaitForExitAsync();
        return run.ExitCode;
    }

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int SendSignal(int process, int signal);
}
