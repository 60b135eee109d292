using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using NodeGroups.Experiments;

namespace NodeGroups.Benchmarks.Peers;

/// <summary>A Redis server without persistence, on a free port of loopback.</summary>
internal sealed class BrokerServer(Process process, int port) : IAsyncDisposable
{
    private const string Program = "redis-server";

    /// <summary>Gets the address, as StackExchange.Redis reads it.</summary>
    public string Address { get; } = $"127.0.0.1:{port}";

    /// <summary>Starts a server, and waits until it accepts connections.</summary>
    /// <param name="program">The value of <c>--redis</c>; null or empty to search the <c>PATH</c>.</param>
    /// <exception cref="UsageException">The program is missing, or has ended.</exception>
    public static async Task<BrokerServer> StartAsync(string? program)
    {
        program = string.IsNullOrEmpty(program) ? FindOnPath() : program;
        if (!File.Exists(program))
        {
            throw new UsageException($"--redis: there is no file '{program}'.");
        }

        int port = FindFreePort();
        ProcessStartInfo start = new(program, ["--bind", "127.0.0.1", "--port", $"{port}", "--save", ""])
        {
            RedirectStandardOutput = true,
        };
        BrokerServer server = new(Process.Start(start)!, port);
        try
        {
            await server.WaitUntilReadyAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        process.Kill();
        await process.WaitForExitAsync();
        process.Dispose();
    }

    private static string FindOnPath() =>
        (Environment.GetEnvironmentVariable("PATH") ?? string.Empty)
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Select(static folder => Path.Combine(folder, Program))
            .FirstOrDefault(File.Exists)
        ?? throw new UsageException(
            $"{Program} is not on the PATH. On Debian, install it with 'apt-get install {Program}', "
            + "or give its path with --redis.");

    private static int FindFreePort()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private async Task WaitUntilReadyAsync()
    {
        string? line;
        do
        {
            line = await process.StandardOutput.ReadLineAsync()
                ?? throw new UsageException("--redis: the program has ended before it accepted connections.");
        }
        while (!line.Contains("Ready to accept", StringComparison.OrdinalIgnoreCase));
    }
}
