using System.Diagnostics;
using System.Globalization;
using NodeGroups.Benchmarks.Links;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Sessions;

/// <summary>Processes of <see cref="SessionServer"/>, and one browser. Disposing kills them.</summary>
/// <param name="redis">The address of Redis; null for our cache, with a cluster key.</param>
/// <param name="token">Ends the measurement.</param>
/// <param name="command">The command of the servers.</param>
internal sealed class SessionFarm(string? redis, CancellationToken token, string command = SessionServer.Name) : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("nodegroups-sessions");
    private readonly string _key = ClusterSecurity.CreateKey();
    private readonly HttpClient _browser = new();
    private readonly List<RunningProgram> _processes = [];
    private readonly List<string> _urls = [];

    /// <summary>Gets the assembly that has the servers' command, if it is not this one.</summary>
    public string? Program { get; init; }

    /// <summary>Gets the file with the certificate of Redis, if the servers connect to it with TLS.</summary>
    public string? RedisCertificateFile { get; init; }

    /// <summary>Gets the network between the nodes; null for plain loopback.</summary>
    public DelayedNetwork? Network { get; init; }

    public IReadOnlyList<string> Urls => _urls;

    public double ProcessorSeconds => _processes.Average(static one => one.Process.TotalProcessorTime.TotalSeconds);

    /// <param name="variables">Environment variables that are set for this server alone.</param>
    /// <returns>The seconds until the server listens.</returns>
    public async Task<double> AddAsync(params string[] variables)
    {
        ProcessStartInfo start = Program is null ? SelfStart.Create(command) : new ProcessStartInfo("dotnet", [Program, command]);
        start.WorkingDirectory = _folder.FullName;
        start.Environment[SessionServer.RedisVariable] = redis;
        start.Environment[SessionServer.CertificateVariable] = RedisCertificateFile;
        start.Environment["NODEGROUPS_KEY"] = _key;
        start.Environment["NodeGroups__SeedsFolder"] = _folder.FullName;
        Network?.Place(start);
        Array.ForEach(variables, variable => start.Environment[variable] = "1");

        // The servers share their key ring there.
        start.Environment["LOCALAPPDATA"] = _folder.FullName;
        Stopwatch time = Stopwatch.StartNew();
        RunningProgram process = new(start);
        _processes.Add(process);
        _urls.Add("");
        _urls[_processes.IndexOf(process)] = await process.ReadLineAsync(token) ?? throw new IOException("A server has not started.");
        return time.Elapsed.TotalSeconds;
    }

    /// <summary>Sends SIGTERM to all servers at once.</summary>
    /// <returns>The seconds until the last has ended.</returns>
    public async Task<double> StopAllAsync()
    {
        Stopwatch time = Stopwatch.StartNew();
        _processes.ForEach(static process => process.Terminate());
        await Task.WhenAll(_processes.Select(process => process.WaitForExitAsync(token)));
        double seconds = time.Elapsed.TotalSeconds;
        _processes.ForEach(static process => process.Dispose());
        _processes.Clear();
        _urls.Clear();
        return seconds;
    }

    public Task<string> VisitAsync(Index server, string path) => _browser.GetStringAsync(_urls[server] + path, token);

    public async Task<double> QueryAsync(Index server, FormattableString path) =>
        double.Parse(await VisitAsync(server, FormattableString.Invariant(path)), CultureInfo.InvariantCulture);

    public long ReadResidentBytes(Index server) => _processes[server].MeasureResidentBytes();

    public void Freeze(Index server) => _processes[server].Freeze();

    public void Dispose()
    {
        _processes.ForEach(static process => process.Dispose());
        _browser.Dispose();
        _folder.Delete(recursive: true);
    }
}
