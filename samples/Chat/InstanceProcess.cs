using System.Diagnostics;
using NodeGroups;

namespace Launching;

/// <summary>A process of this program that runs one instance of the application.</summary>
internal sealed class InstanceProcess(Process process, string url, string nodeAddress) : IAsyncDisposable
{
    /// <summary>The first argument of the program when it is to be an instance.</summary>
    public const string Command = "instance";

    public int Id { get; } = process.Id;

    /// <summary>Gets the address for browsers.</summary>
    public string Url => url;

    /// <summary>Gets the address for other instances.</summary>
    public string NodeAddress => nodeAddress;

    public bool IsRunning => !process.HasExited;

    /// <summary>Starts an instance at free ports, and waits until it has joined the others.</summary>
    public static async Task<InstanceProcess> StartAsync(string name, IEnumerable<string> seeds, string[] settings)
    {
        string program = Environment.ProcessPath!;
        bool needsAssembly = Path.GetFileNameWithoutExtension(program) == "dotnet";
        string[] arguments =
        [
            .. needsAssembly ? [typeof(InstanceProcess).Assembly.Location] : Array.Empty<string>(),
            Command,
            .. settings,
            "--urls=http://127.0.0.1:0",
            $"--NodeGroups:Name={name}",
            .. seeds.Select((seed, index) => $"--NodeGroups:Seeds:{index}={seed}"),
            "--Logging:LogLevel:Default=Warning",
            "--Logging:Console:LogToStandardErrorThreshold=Trace",
        ];
        Process process = Process.Start(
            new ProcessStartInfo(program, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        if ((await process.StandardOutput.ReadLineAsync())?.Split(' ') is [string url, string nodeAddress])
        {
            return new InstanceProcess(process, url, nodeAddress);
        }

        process.Kill();
        process.Dispose();
        throw new InvalidOperationException($"{name} did not start.");
    }

    /// <summary>Runs the application in such a process.</summary>
    public static async Task ServeAsync(WebApplication app)
    {
        await app.StartAsync();

        // The launcher reads the addresses. The input ends when the launcher does, even if that is killed.
        Console.WriteLine($"{app.Urls.First()} {app.Services.GetRequiredService<INode>().Address}");
        _ = Task.Run(() =>
        {
            Console.In.ReadToEnd();
            app.Lifetime.StopApplication();
        });

        await app.WaitForShutdownAsync();
        await app.DisposeAsync();
    }

    public Task KillAsync()
    {
        process.Kill();
        return process.WaitForExitAsync();
    }

    /// <summary>Lets the instance stop in an orderly way.</summary>
    public async ValueTask DisposeAsync()
    {
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        process.Dispose();
    }
}
