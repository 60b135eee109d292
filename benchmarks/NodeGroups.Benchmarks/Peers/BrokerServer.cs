using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Peers;

/// <summary>A server of Redis or NATS without persistence, on a free port of loopback.</summary>
internal sealed class BrokerServer(Process process, int port) : IAsyncDisposable
{
    /// <summary>Gets the address, as clients read it.</summary>
    public string Address { get; } = $"127.0.0.1:{port}";

    public TimeSpan ProcessorTime => process.TotalProcessorTime;

    /// <summary>Starts a server, and waits until it accepts connections.</summary>
    /// <param name="program">The path of the program; null or empty to search the <c>PATH</c>.</param>
    /// <param name="tls">The certificate; null for no encryption.</param>
    /// <exception cref="UsageException">The program is missing, or has ended.</exception>
    public static Task<BrokerServer> StartRedisAsync(string? program, LoopbackCertificate? tls = null)
    {
        int port = FindFreePort();
        string[] listen = tls is null ? ["--port", $"{port}"] :
        [
            "--port", "0", "--tls-port", $"{port}", "--tls-auth-clients", "no",
            "--tls-cert-file", tls.CertificateFile, "--tls-key-file", tls.KeyFile,
        ];
        return StartAsync("redis", program, port, ["--bind", "127.0.0.1", "--save", "", .. listen], "Ready to accept");
    }

    /// <inheritdoc cref="StartRedisAsync"/>
    public static Task<BrokerServer> StartNatsAsync(string? program, LoopbackCertificate tls)
    {
        int port = FindFreePort();
        string[] arguments =
        [
            "--addr", "127.0.0.1", "--port", $"{port}", "--log", "/dev/stdout",
            "--tls", "--tlscert", tls.CertificateFile, "--tlskey", tls.KeyFile,
        ];
        return StartAsync("nats", program, port, arguments, "Server is ready");
    }

    public async ValueTask DisposeAsync()
    {
        process.Kill();
        await process.WaitForExitAsync();
        process.Dispose();
    }

    private static async Task<BrokerServer> StartAsync(
        string broker, string? program, int port, string[] arguments, string readyText)
    {
        program = string.IsNullOrEmpty(program) ? FindOnPath(broker) : program;
        if (!File.Exists(program))
        {
            throw new UsageException($"--{broker}: there is no file '{program}'.");
        }

        ProcessStartInfo start = new(program, arguments) { RedirectStandardOutput = true };
        BrokerServer server = new(Process.Start(start)!, port);
        try
        {
            await server.WaitUntilReadyAsync(broker, readyText);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Also looks in /usr/sbin, where Debian puts nats-server.</summary>
    private static string FindOnPath(string broker) =>
        (Environment.GetEnvironmentVariable("PATH") ?? string.Empty)
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Append("/usr/sbin")
            .Select(folder => Path.Combine(folder, $"{broker}-server"))
            .FirstOrDefault(File.Exists)
        ?? throw new UsageException(
            $"{broker}-server is not on the PATH. On Debian, install it with 'apt-get install {broker}-server', "
            + $"or give its path with --{broker}.");

    private static int FindFreePort()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private async Task WaitUntilReadyAsync(string broker, string readyText)
    {
        string? line;
        do
        {
            line = await process.StandardOutput.ReadLineAsync()
                ?? throw new UsageException($"--{broker}: the program has ended before it accepted connections.");
        }
        while (!line.Contains(readyText, StringComparison.OrdinalIgnoreCase));

        // A server stands still if nobody reads its log.
        _ = process.StandardOutput.BaseStream.CopyToAsync(Stream.Null);
    }
}
