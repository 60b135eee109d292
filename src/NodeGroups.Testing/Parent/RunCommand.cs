using System.Diagnostics;
using System.Runtime.InteropServices;

namespace NodeGroups.Testing;

/// <summary>
/// Builds the <c>dotnet</c> command that runs a scenario in a child process, or replays it from a shell. The command
/// starts this assembly with the scenario's dependencies.
/// </summary>
internal sealed class RunCommand(RunRequest request)
{
    private readonly string[] _start = ["exec", .. FindConfiguration(request), typeof(RunCommand).Assembly.Location];

    /// <summary>Gets the command that repeats the request, for a shell; on Windows, for PowerShell.</summary>
    public string Replay
    {
        get
        {
            string variable = $"{RunSettings.ProcessorVariable}={RunSettings.Processors}";
            string arguments = string.Join(' ', _start.Concat(request.ToArguments()).Select(Quote));
            return OperatingSystem.IsWindows()
                ? $"$env:{variable}; dotnet {arguments}"
                : $"{variable} dotnet {arguments}";
        }
    }

    /// <summary>Gets a text that is equal for requests whose processes have the same dependencies and
    /// settings.</summary>
    public string Configuration => string.Join(' ', _start);

    public ProcessStartInfo CreateStart(string resultsFile)
    {
        string mode = request.SharesProcess ? RunSettings.SharedResultsSwitch : RunSettings.ResultsSwitch;
        ProcessStartInfo start = new(FindDotnet(), [.. _start, mode, resultsFile])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            CreateNoWindow = true,
        };
        start.Environment[RunSettings.ProcessorVariable] = RunSettings.Processors;

        // These variables override a thread pool size in the tests' runtimeconfig.json.
        start.Environment["DOTNET_ThreadPool_ForceMinWorkerThreads"] = "1";
        start.Environment["DOTNET_ThreadPool_ForceMaxWorkerThreads"] = "1";
        start.Environment["DOTNET_ThreadPool_UseWindowsThreadPool"] = "0";

        // One thread gains nothing from a parallel collector.
        start.Environment["DOTNET_gcServer"] = "0";
        start.Environment["DOTNET_gcConcurrent"] = "0";

        // Profiling the code costs a run more than it saves.
        start.Environment["DOTNET_TieredPGO"] = "0";
        if (request.SharesProcess)
        {
            // A shared process lives long enough that tiered compilation would compile most of the library twice.
            start.Environment["DOTNET_TieredCompilation"] = "0";
        }

        return start;
    }

    /// <summary>
    /// Returns the arguments that name the scenario's runtimeconfig.json and deps.json. A class library has no such
    /// pair, so it uses the files of the running tests.
    /// </summary>
    private static string[] FindConfiguration(RunRequest request)
    {
        const string Dependencies = ".deps.json";
        string running = (AppContext.GetData("APP_CONTEXT_DEPS_FILES") as string ?? string.Empty).Split(';')[0];
        foreach (string file in new[] { Path.ChangeExtension(request.Scenario.AssemblyPath, Dependencies), running })
        {
            if (File.Exists(file) && $"{file[..^Dependencies.Length]}.runtimeconfig.json" is var configuration
                && File.Exists(configuration))
            {
                return ["--runtimeconfig", configuration, "--depsfile", file];
            }
        }

        throw new InvalidOperationException(
            $"A virtual run needs the deps.json and runtimeconfig.json of {request.Scenario.AssemblyPath}. "
            + "Run the tests from the output of a normal build, not as a single file or a native program.");
    }

    /// <summary>Returns the <c>dotnet</c> executable of the current runtime, which need not be on the path.</summary>
    private static string FindDotnet()
    {
        string name = OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet";
        string file = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", name));
        return File.Exists(file) ? file : name;
    }

    private static string Quote(string argument) =>
        argument.Length > 0 && argument.All(static c => char.IsAsciiLetterOrDigit(c) || c is '/' or '.' or '-' or '_')
            ? argument
            : $"'{argument.Replace("'", OperatingSystem.IsWindows() ? "''" : @"'\''", StringComparison.Ordinal)}'";
}
