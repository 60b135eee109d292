namespace Cluster.Nodes;

/// <summary>
/// The .NET runtime settings of a child process, tuned for many processes that start at once on few cores. Settings
/// that also suit the parent are in the project file.
/// </summary>
internal static class ChildEnvironment
{
    public static Dictionary<string, string?> Create() => new()
    {
        // An idle thread that spins for work takes the processor from the other children.
        ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",

        // Each child behaves as on a single core: it has fewer threads, and its locks do not spin.
        ["DOTNET_PROCESSOR_COUNT"] = "1",

        // Delay recompiling hot code by 20 s (the value is hexadecimal), so that it does not slow the launch.
        ["DOTNET_TC_CallCountingDelayMs"] = "4E20",

        // A child that runs for seconds needs no threads and pipes for debuggers and profilers.
        ["DOTNET_EnableDiagnostics"] = "0",

        // Make glibc use one pool of native memory instead of one for each thread.
        ["MALLOC_ARENA_MAX"] = "1",
    };
}
