using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;

namespace NodeGroups.Browser.Tests;

/// <summary>The running program of samples/Chat, samples/Gateway or samples/WebFarm.</summary>
internal sealed class LaunchedSample : IDisposable
{
    private readonly DirectoryInfo _temporary = Directory.CreateTempSubdirectory("sample");
    private readonly RunningProgram _launcher;
    private readonly Task<string> _log;

    public LaunchedSample(string name)
    {
        DirectoryInfo own = new(AppContext.BaseDirectory);
        _launcher = new RunningProgram(
            new ProcessStartInfo("dotnet", [Path.Combine(own.Parent!.Parent!.FullName, name, own.Name, $"{name}.dll")])
            {
                RedirectStandardError = true,
                Environment = { ["TMPDIR"] = _temporary.FullName },
            });

        // Its instances inherit its standard error, which therefore ends only when all of them have.
        _log = _launcher.Process.StandardError.ReadToEndAsync();
    }

    /// <summary>Waits until the sample has started, and returns the address of its page.</summary>
    public async Task<Uri> ReadAddressAsync() => new((await ReadLineAsync("Open ")).Split(' ')[1]);

    public Task KillAsync(int instance) => EnterAsync(instance, "was killed");

    /// <summary>Sends SIGTERM to an instance that has not been replaced.</summary>
    public void Terminate(int instance) => ProcessSignals.Terminate(int.Parse(
        _launcher.Lines.First(line => line.StartsWith($"web-{instance} runs", StringComparison.Ordinal)).Split(' ')[^1],
        CultureInfo.InvariantCulture));

    public Task RestartAsync(int instance) => EnterAsync(instance, "runs as process");

    public async Task ReplaceAllAsync()
    {
        await _launcher.Input.WriteLineAsync("d");
        await ReadLineAsync("web-3 runs as process");
    }

    /// <summary>Kills the launcher alone, and waits until its instances have ended.</summary>
    /// <returns>What all of them have logged.</returns>
    public Task<string> KillLauncherAsync()
    {
        _launcher.Kill();
        return _log.WaitAsync(TimeSpan.FromMinutes(1));
    }

    public void Dispose()
    {
        _launcher.Dispose();
        _temporary.Delete(recursive: true);
    }

    private async Task EnterAsync(int instance, string answer)
    {
        await _launcher.Input.WriteLineAsync(instance.ToString(CultureInfo.InvariantCulture));
        await ReadLineAsync($"web-{instance} {answer}");
    }

    private async Task<string> ReadLineAsync(string start) =>
        await _launcher.WaitForLineAsync(line => line.StartsWith(start, StringComparison.Ordinal))
        ?? throw new InvalidOperationException($"The sample ended before it printed '{start}': {await _log}");
}
