using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Benchmarks.Sessions;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Day;

/// <summary>The processes of one side: the proxy, the shop's instances, and Redis if they use it. Disposing kills them.</summary>
/// <param name="journal">The journal.</param>
/// <param name="redisProgram">The path of <c>redis-server</c>; null to use NodeGroups.</param>
/// <param name="token">Ends the day early.</param>
internal sealed class ShopFarm(Journal journal, string? redisProgram, CancellationToken token) : IDisposable
{
    public const int Size = 5;

    /// <summary>The further slots, into which the shop scales out.</summary>
    public const int SpareSlots = 2;

    /// <summary>The 192 MiB that .NET takes for its heap in a container of 256 MiB.</summary>
    private const string HeapLimit = "C000000";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("nodegroups-day");
    private readonly string _key = ClusterSecurity.CreateKey();
    private readonly int[] _ports = BrokerServer.FindFreePorts(Size + SpareSlots + 1);
    private readonly ConcurrentDictionary<int, (RunningProgram Program, Listener Listener)> _instances = [];

    /// <summary>All processes so far, with the last CPU time that each has shown.</summary>
    private readonly ConcurrentDictionary<RunningProgram, TimeSpan> _processes = [];
    private readonly HttpClient _operator = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Timeout.InfiniteTimeSpan };
    private RunningProgram? _redis;

    public Uri Proxy { get; private set; } = null!;

    public bool HasRedis => redisProgram is not null;

    /// <summary>Gets the instances, as the listeners to the messages to all.</summary>
    public Audience Instances { get; } = new(journal, "The instance");

    private int RedisPort => _ports[^1];

    public int PortOf(int slot) => _ports[slot];

    public RunningProgram ProgramOf(int slot) => _instances[slot].Program;

    public async Task StartAsync()
    {
        await (HasRedis ? StartRedisAsync() : Task.CompletedTask);

        // The first instance creates the key ring and the database.
        await StartAsync(slot: 0);
        await Task.WhenAll(Enumerable.Range(1, Size - 1).Select(StartAsync));
        ProcessStartInfo proxy = Prepare(ShopProxy.Name, port: 0);
        proxy.Environment[ShopProxy.PortsVariable] = HasRedis ? string.Join(',', _ports[..Size]) : null;
        Proxy = await FollowAsync(Launch(proxy), new Listener(port: 0));
    }

    /// <summary>Starts an instance, and waits until it listens.</summary>
    public async Task StartAsync(int slot)
    {
        (RunningProgram program, Listener listener) = _instances[slot] = (Launch(Prepare(ShopServer.Name, PortOf(slot))), new Listener(PortOf(slot)));
        await FollowAsync(program, listener);
        Instances.Add(listener);
    }

    /// <summary>Sends SIGTERM, and waits for the end.</summary>
    public async Task StopAsync(int slot)
    {
        _instances[slot].Listener.End = journal.Now;
        ProgramOf(slot).Terminate();
        if (await ProgramOf(slot).WaitForExitAsync(token) is not 0 and var code)
        {
            throw new IOException($"An instance has ended with the exit code {code}.");
        }
    }

    public Task KillAsync(int slot)
    {
        _instances[slot].Listener.End = journal.Now;
        ProgramOf(slot).Kill();
        return ProgramOf(slot).WaitForExitAsync(token);
    }

    /// <summary>Sends a request of the operator to one instance. Its time does not count.</summary>
    public Task<string> VisitAsync(int slot, string path) => _operator.GetStringAsync(new Uri($"http://127.0.0.1:{PortOf(slot)}{path}"), token);

    public async Task<long> CountCompiledMethodsAsync() =>
        (await Task.WhenAll(Enumerable.Range(0, Size).Select(slot => VisitAsync(slot, "/compiled"))))
            .Sum(static count => long.Parse(count, CultureInfo.InvariantCulture));

    /// <summary>Changes the static list of the proxy to the first slots, if it has one.</summary>
    public Task ListAsync(int slots) =>
        HasRedis ? _operator.GetStringAsync(new Uri(Proxy, $"{ShopProxy.ListPath}?ports={string.Join(',', _ports[..slots])}"), token) : Task.CompletedTask;

    /// <summary>Restarts Redis in order, so that it saves and loads its entries.</summary>
    public async Task RestartRedisAsync()
    {
        _redis!.Terminate();
        await _redis.WaitForExitAsync(token);
        await StartRedisAsync();
    }

    public void RecordUsage()
    {
        long bytes = 0;
        foreach (RunningProgram program in _processes.Keys.Where(static one => !one.OutputEnded.IsCompleted))
        {
            try
            {
                bytes += program.MeasureResidentBytes();
                _processes[program] = program.Process.TotalProcessorTime;
            }
            catch (Exception exception) when (exception is InvalidOperationException or Win32Exception)
            {
                // It has just ended.
            }
        }

        journal.Usage.Enqueue((journal.Now, new TimeSpan(_processes.Values.Sum(static time => time.Ticks)), bytes));
    }

    public void Dispose()
    {
        foreach (RunningProgram program in _processes.Keys)
        {
            program.Dispose();
        }

        _operator.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task StartRedisAsync()
    {
        _redis = (await BrokerServer.StartSavingRedisAsync(redisProgram!, RedisPort, _folder.FullName)).Program;
        _processes[_redis] = TimeSpan.Zero;
    }

    private ProcessStartInfo Prepare(string command, int port)
    {
        ProcessStartInfo start = SelfStart.Create(command);

        // A host watches all files below its working directory.
        start.WorkingDirectory = _folder.CreateSubdirectory("content").FullName;
        start.Environment["ASPNETCORE_URLS"] = $"http://127.0.0.1:{port}";
        start.Environment["DOTNET_GCHeapHardLimit"] = HeapLimit;

        // A killed process would leave the pipes of its debugger in the folder for temporary files.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        start.Environment[ShopServer.FolderVariable] = _folder.FullName;
        start.Environment[SessionServer.RedisVariable] = HasRedis ? $"127.0.0.1:{RedisPort}" : null;
        start.Environment["NODEGROUPS_KEY"] = _key;
        start.Environment["NodeGroups__SeedsFolder"] = Path.Combine(_folder.FullName, "seeds");
        return start;
    }

    private RunningProgram Launch(ProcessStartInfo start)
    {
        RunningProgram program = new(start);
        _processes[program] = TimeSpan.Zero;
        return program;
    }

    /// <summary>Reads the output of a process until its end.</summary>
    /// <returns>Its address, once it listens.</returns>
    private Task<Uri> FollowAsync(RunningProgram program, Listener listener)
    {
        TaskCompletionSource<Uri> address = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = ReadAsync();
        return address.Task.WaitAsync(token);

        async Task ReadAsync()
        {
            while (await program.ReadLineAsync(CancellationToken.None) is { } line)
            {
                if (line.StartsWith(ShopServices.Heard, StringComparison.Ordinal))
                {
                    Instances.OnReceived(listener, long.Parse(line[ShopServices.Heard.Length..], CultureInfo.InvariantCulture));
                }
                else if (line.StartsWith("http://", StringComparison.Ordinal))
                {
                    address.SetResult(new Uri(line));
                }
                else
                {
                    journal.Warnings.Enqueue((journal.Now, $"{(listener.Port == 0 ? "proxy" : listener.Port)}: {line}"));
                }
            }

            address.TrySetException(new IOException($"A process has not started: {string.Join('\n', program.Lines)}"));
        }
    }
}
