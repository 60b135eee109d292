using System.Diagnostics;
using System.Globalization;

namespace NodeGroups.Browser.Tests;

/// <summary>The running program of samples/Chat.</summary>
internal sealed class ChatSample : IDisposable
{
    // Its instances inherit its standard error, which therefore ends only when all of them have.
    private readonly Process _launcher = Process.Start(
        new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "Chat.dll")])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;

    private readonly Task<string> _log;

    public ChatSample() => _log = _launcher.StandardError.ReadToEndAsync();

    /// <summary>Waits until the sample has started, and returns the address of its page.</summary>
    public async Task<Uri> ReadAddressAsync() => new((await ReadLineAsync("Open ")).Split(' ')[1]);

    public Task KillAsync(int instance) => EnterAsync(instance, "was killed");

    public Task RestartAsync(int instance) => EnterAsync(instance, "runs as process");

    /// <summary>Kills the launcher alone, and waits until its instances have ended.</summary>
    /// <returns>What all of them have logged.</returns>
    public Task<string> KillLauncherAsync()
    {
        _launcher.Kill();
        return _log.WaitAsync(TimeSpan.FromMinutes(1));
    }

    public void Dispose()
    {
        _launcher.Kill(entireProcessTree: true);
        _launcher.Dispose();
    }

    private async Task EnterAsync(int instance, string answer)
    {
        await _launcher.StandardInput.WriteLineAsync(instance.ToString(CultureInfo.InvariantCulture));
        await ReadLineAsync($"web-{instance} {answer}");
    }

    private async Task<string> ReadLineAsync(string start)
    {
        while (await _launcher.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.StartsWith(start, StringComparison.Ordinal))
            {
                return line;
            }
        }

        throw new InvalidOperationException($"The sample ended before it printed '{start}': {await _log}");
    }
}
