using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;

namespace NodeGroups.Scenarios.Tests;

/// <summary>A sample as a program, started from its own folder. Disposing ends it with all that it started.</summary>
internal sealed class SampleProgram : IDisposable
{
    private readonly RunningProgram _program;

    public SampleProgram(string name, params string[] arguments)
    {
        string file = FileOf(name);
        ProcessStartInfo start = new(file, arguments)
        {
            WorkingDirectory = Path.GetDirectoryName(file),
            UseShellExecute = false,
            RedirectStandardError = true,
        };
        _program = new RunningProgram(start);
        FirstLine = _program.ReadLineAsync();
    }

    public int ProcessId => _program.Process.Id;

    /// <summary>Gets a stream of the lines on standard error; it has to be read for the program to go on.</summary>
    public StreamReader Error => _program.Process.StandardError;

    /// <summary>Gets the first line on standard output, or null if the program ends without one.</summary>
    public Task<string?> FirstLine { get; }

    /// <summary>Returns the path of a sample's program, which is in artifacts/bin/SAMPLE/CONFIGURATION.</summary>
    public static string FileOf(string sample)
    {
        DirectoryInfo own = new(AppContext.BaseDirectory);
        string name = sample == "StandaloneNode" ? "nodegroups-node" : sample;
        string file = OperatingSystem.IsWindows() ? $"{name}.exe" : name;
        return Path.GetFullPath(Path.Combine(own.FullName, "..", "..", sample, own.Name, file));
    }

    /// <summary>Closes standard input, waits for the end and gets what was printed on standard output.</summary>
    public async Task<(int ExitCode, string Output)> EndAsync(CancellationToken cancellationToken)
    {
        _program.Input.Close();

        // The report of a failed test shows it.
        await TestContext.Out.WriteAsync(await _program.Process.StandardError.ReadToEndAsync(cancellationToken));
        int exitCode = await _program.WaitForExitAsync(cancellationToken);
        return (exitCode, string.Concat(_program.Lines.Select(line => $"{line}\n")));
    }

    /// <summary>Interrupts it as Ctrl-C does; not on Windows.</summary>
    /// <remarks>Children inherit what a shell's background job ignores: there is no Ctrl-C then, and nothing to
    /// test.</remarks>
    public void Interrupt()
    {
        if (IsInterruptIgnored())
        {
            Assert.Ignore("SIGINT is ignored by this process and so by its children, as in a shell's background job");
        }

        ProcessSignals.Interrupt(ProcessId);
    }

    /// <summary>Ends it by SIGKILL, on Linux.</summary>
    /// <returns>The processes it had started: it is stopped before they are read, so that none is missed.</returns>
    public async Task<int[]> KillAsync(CancellationToken cancellationToken)
    {
        _program.Freeze();
        int[] children = ReadChildren();
        _program.Kill();
        await _program.Process.WaitForExitAsync(cancellationToken);
        return children;
    }

    /// <summary>The processes it has started, on Linux.</summary>
    public int[] ReadChildren() =>
    [
        .. Directory.GetDirectories($"/proc/{ProcessId}/task")
            .SelectMany(thread => File.ReadAllText($"{thread}/children").Split(' '))
            .Where(text => text.Length > 0)
            .Select(int.Parse),
    ];

    public void Dispose() => _program.Dispose();

    private bool IsInterruptIgnored()
    {
        const string name = "SigIgn:";
        const ulong interrupt = 1 << 1;
        if (!OperatingSystem.IsLinux())
        {
            return false;
        }

        string line = File.ReadLines($"/proc/{ProcessId}/status")
            .First(line => line.StartsWith(name, StringComparison.Ordinal));
        ReadOnlySpan<char> signals = line.AsSpan(name.Length).Trim();
        return (ulong.Parse(signals, NumberStyles.HexNumber, CultureInfo.InvariantCulture) & interrupt) != 0;
    }
}
