using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Peers;

/// <summary>A server of Redis or NATS on loopback. It has a free port and no persistence, unless stated otherwise.</summary>
internal sealed partial class BrokerServer(RunningProgram running, int port, string? version) : IAsyncDisposable
{
    /// <summary>Gets the address, as clients read it.</summary>
    public string Address { get; } = $"127.0.0.1:{port}";

    public string Version => version ?? "of an unknown version";

    public RunningProgram Program => running;

    public TimeSpan ProcessorTime => running.Process.TotalProcessorTime;

    /// <summary>Starts a server, and waits until it accepts connections.</summary>
    /// <param name="program">The path of the program; null or empty to search the <c>PATH</c>.</param>
    /// <param name="tls">The certificate; null for no encryption.</param>
    /// <exception cref="UsageException">The program is missing, or has ended.</exception>
    public static Task<BrokerServer> StartRedisAsync(string? program, LoopbackCertificate? tls = null)
    {
        int port = FindFreePorts(1)[0];
        string[] listen = tls is null ? ["--port", $"{port}"] :
        [
            "--port", "0", "--tls-port", $"{port}", "--tls-auth-clients", "no",
            "--tls-cert-file", tls.CertificateFile, "--tls-key-file", tls.KeyFile,
        ];
        return StartAsync("redis", program, port, ["--bind", "127.0.0.1", "--save", "", .. listen], "Ready to accept");
    }

    /// <summary>Starts Redis with its default persistence, by which it saves its entries in a folder at SIGTERM.</summary>
    public static Task<BrokerServer> StartSavingRedisAsync(string program, int port, string folder) =>
        StartAsync("redis", program, port, ["--bind", "127.0.0.1", "--port", $"{port}", "--dir", folder], "Ready to accept");

    /// <inheritdoc cref="StartRedisAsync"/>
    public static Task<BrokerServer> StartNatsAsync(string? program, LoopbackCertificate tls)
    {
        int port = FindFreePorts(1)[0];
        string[] arguments =
        [
            "--addr", "127.0.0.1", "--port", $"{port}", "--log", "/dev/stdout",
            "--tls", "--tlscert", tls.CertificateFile, "--tlskey", tls.KeyFile,
        ];
        return StartAsync("nats", program, port, arguments, "Server is ready");
    }

    /// <summary>Also looks in /usr/sbin, where Debian puts nats-server.</summary>
    public static string? TryFindOnPath(string broker) =>
        (Environment.GetEnvironmentVariable("PATH") ?? string.Empty)
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Append("/usr/sbin")
            .Select(folder => Path.Combine(folder, $"{broker}-server"))
            .FirstOrDefault(File.Exists);

    public static int[] FindFreePorts(int count)
    {
        TcpListener[] listeners = [.. Enumerable.Range(0, count).Select(static _ => new TcpListener(IPAddress.Loopback, 0))];
        Array.ForEach(listeners, static listener => listener.Start());
        int[] ports = Array.ConvertAll(listeners, static listener => ((IPEndPoint)listener.LocalEndpoint).Port);
        Array.ForEach(listeners, static listener => listener.Dispose());
        return ports;
    }

    public ValueTask DisposeAsync()
    {
        running.Dispose();
        return ValueTask.CompletedTask;
    }

    private static async Task<BrokerServer> StartAsync(
        string broker, string? program, int port, string[] arguments, string readyText)
    {
        program = string.IsNullOrEmpty(program) ? FindOnPath(broker) : program;
        if (!File.Exists(program))
        {
            throw new UsageException($"--{broker}: there is no file '{program}'.");
        }

        RunningProgram server = new(new ProcessStartInfo(program, arguments));
        string? version = null;
        if (await server.WaitForLineAsync(IsReady) is null)
        {
            server.Dispose();
            throw new UsageException($"--{broker}: the program has ended before it accepted connections.");
        }

        return new BrokerServer(server, port, version);

        bool IsReady(string line)
        {
            version ??= VersionText().Match(line) is { Success: true } match ? match.Groups["version"].Value : null;
            return line.Contains(readyText, StringComparison.OrdinalIgnoreCase);
        }
    }

    [GeneratedRegex(@"[Vv]ersion[=:] *(?<version>[\d.]+)", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex VersionText();

    private static string FindOnPath(string broker) => TryFindOnPath(broker) ?? throw new UsageException(
        $"{broker}-server is not on the PATH. On Debian, install it with 'apt-get install {broker}-server', "
        + $"or give its path with --{broker}.");
}
