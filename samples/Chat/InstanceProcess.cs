using System.Diagnostics;

namespace Chat;

/// <summary>A process that runs <see cref="ChatServer"/>.</summary>
internal sealed class InstanceProcess(Process process, string url, string nodeAddress) : IAsyncDisposable
{
    public int Id { get; } = process.Id;

    /// <summary>Gets the address for browsers.</summary>
    public string Url => url;

    /// <summary>Gets the address for other instances.</summary>
    public string NodeAddress => nodeAddress;

    public bool IsRunning => !process.HasExited;

    /// <summary>Starts an instance at free ports, and waits until it has joined the others.</summary>
    public static async Task<InstanceProcess> StartAsync(string name, IEnumerable<string> seeds)
    {
        string program = Environment.ProcessPath!;
        bool needsAssembly = Path.GetFileNameWithoutExtension(program) == "dotnet";
        string[] arguments =
        [
            .. needsAssembly ? [typeof(ChatServer).Assembly.Location] : Array.Empty<string>(),
            ChatServer.Command,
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
