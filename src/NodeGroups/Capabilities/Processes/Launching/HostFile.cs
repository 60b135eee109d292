using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using NodeGroups.Transport;

namespace NodeGroups.Processes;

/// <summary>Finds the program for a child node, and builds its command line and environment.</summary>
internal static class HostFile
{
    /// <summary>The name of the stand-alone host, without extension.</summary>
    public const string StandaloneHost = "nodegroups-node";

    private const string Runtime = "dotnet";
    private const string RuntimeRoot = "DOTNET_ROOT";

    public static ProcessStartInfo CreateStartInfo(NodeProcessOptions options)
    {
        (string file, string? assembly) = options.FileName is null ? FindDefault() : Resolve(options.FileName);
        ProcessStartInfo start = new(file)
        {
            UseShellExecute = false,
            CreateNoWindow = true,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardInputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false),
        };
        if (options.WorkingDirectory is { } folder)
        {
            start.WorkingDirectory = Directory.Exists(folder) ? folder : throw new SpawnFailedException(
                SpawnFailure.WorkingDirectoryNotFound, $"The working directory '{folder}' does not exist.");
        }

        if (assembly is not null)
        {
            start.ArgumentList.Add(assembly);
        }

        foreach (string argument in options.Arguments)
        {
            start.ArgumentList.Add(argument);
        }

        start.ArgumentList.Add(HostProgram.SpawnedSwitch);
        SetEnvironment(start.Environment, options);
        return start;
    }

    private static void SetEnvironment(IDictionary<string, string?> environment, NodeProcessOptions options)
    {
        // A program's native launcher (apphost) searches fewer places for the runtime than this process did.
        if (!environment.ContainsKey(RuntimeRoot) && FindRuntimeRoot() is { } root)
        {
            environment[RuntimeRoot] = root;
        }

        // The child gets its keys on standard input, so that its own processes do not inherit them.
        environment.Remove(SecurityChoice.KeyVariable);
        environment.Remove(SecurityChoice.KeyFileVariable);
        foreach (string name in environment.Keys.Where(name => ClusterKey.IsIn(environment[name])).ToArray())
        {
            // The application's configuration, for example.
            environment.Remove(name);
        }

        foreach ((string name, string? value) in options.Environment)
        {
            if (value is null)
            {
                environment.Remove(name);
            }
            else
            {
                environment[name] = value;
            }
        }
    }

    private static (string File, string? Assembly) FindDefault()
    {
        if (HostProgram.IsThisProgram && Environment.ProcessPath is { } self)
        {
            return IsRuntime(self) ? (self, Path.GetFullPath(Environment.GetCommandLineArgs()[0])) : (self, null);
        }

        string beside = Path.Combine(AppContext.BaseDirectory, StandaloneHost);
        foreach (string file in (string[])[beside, $"{beside}.exe", $"{beside}.dll"])
        {
            if (File.Exists(file))
            {
                return Resolve(file);
            }
        }

        throw new SpawnFailedException(
            SpawnFailure.FileNotFound,
            $"There is no program to start. Set {nameof(NodeProcessOptions)}.{nameof(NodeProcessOptions.FileName)}, "
            + "call NodeHost.IsSpawned at the start of this program's Main, or put the stand-alone host into "
            + $"this program's folder ('{beside}').");
    }

    private static (string File, string? Assembly) Resolve(string file)
    {
        bool isPath = file.AsSpan().ContainsAny(Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar);
        bool isAssembly = file.EndsWith(".dll", StringComparison.OrdinalIgnoreCase);
        if (!isPath && !isAssembly)
        {
            return (file, null);
        }

        string full = Path.GetFullPath(file);
        if (OperatingSystem.IsWindows() && !isAssembly && File.Exists($"{full}.exe"))
        {
            return ($"{full}.exe", null);
        }

        if (!File.Exists(full))
        {
            throw new SpawnFailedException(
                SpawnFailure.FileNotFound,
                Directory.Exists(full)
                    ? $"'{full}' is a folder. Specify the path of the program's file."
                    : $"'{full}' does not exist.");
        }

        return isAssembly ? (FindRuntime(), full) : (full, null);
    }

    private static string FindRuntime()
    {
        if (Environment.ProcessPath is { } self && IsRuntime(self))
        {
            return self;
        }

        string name = OperatingSystem.IsWindows() ? $"{Runtime}.exe" : Runtime;
        string file = Path.Combine(FindRuntimeRoot() ?? string.Empty, name);
        return File.Exists(file) ? file : Runtime;
    }

    /// <summary>Returns the folder of this process's runtime; null if the program contains its own.</summary>
    private static string? FindRuntimeRoot()
    {
        string folder = Path.TrimEndingDirectorySeparator(RuntimeEnvironment.GetRuntimeDirectory());
        string? family = Path.GetDirectoryName(folder);
        return Path.GetFileName(family) == "Microsoft.NETCore.App"
            ? Path.GetDirectoryName(Path.GetDirectoryName(family))
            : null;
    }

    private static bool IsRuntime(string file) =>
        Path.GetFileNameWithoutExtension(file).Equals(Runtime, StringComparison.OrdinalIgnoreCase);
}
