using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace NodeGroups.Trials;

/// <summary>Starts and stops the processes of a web application. Like a real platform, it knows of a
/// process only whether it is ready.</summary>
/// <remarks>Each of six places has its own port. The first is the only seed address, as in the tutorial.</remarks>
internal sealed class DeploymentPlatform : IAsyncDisposable
{
    private readonly string _program;
    private readonly CancellationToken _end;
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("nodegroups-");
    private readonly string _contentRoot;
    private readonly HttpClient _probes = new(new SocketsHttpHandler { UseProxy = false });

    /// <summary>They are below the ports of outgoing connections, which could take one during a restart.</summary>
    private readonly int[] _ports = [.. Enumerable.Range(20_000, 12_000).Shuffle().Where(IsFree).Take(6)];

    public DeploymentPlatform(string program, string settings, CancellationToken end)
    {
        _program = program;
        _end = end;
        _contentRoot = _folder.CreateSubdirectory("app").FullName;
        Database = _folder.CreateSubdirectory("database").FullName;
        File.WriteAllText(Path.Combine(_contentRoot, "appsettings.json"), settings);
        string keyFile = Path.Combine(_contentRoot, "cluster.key");
        File.WriteAllText(keyFile, ClusterSecurity.CreateKey());
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(keyFile, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    /// <summary>Gets the first arguments of each process.</summary>
    public string[] Arguments { get; init; } = [];

    /// <summary>Gets whether the first place is the seed node. Otherwise the settings have to name a seeds folder.</summary>
    public bool HasSeedNode { get; init; } = true;

    /// <summary>Gets the folder that all processes share.</summary>
    public string Database { get; }

    /// <summary>Gets all processes so far.</summary>
    public List<RecipeInstance> Instances { get; } = [];

    public List<DeploymentFault> Faults { get; } = [];

    public RecipeInstance this[int place] => Instances.FindLast(one => one.Number == place)!;

    /// <summary>Starts processes together, and waits until they are ready.</summary>
    public Task StartAsync(params int[] places) => Task.WhenAll(places.Select(place => ProbeAsync(Launch(place))));

    public Task StopAsync(params int[] places) => Task.WhenAll(places.Select(place => this[place].StopAsync(_end)));

    /// <summary>Runs a process that sends its last messages at once, and ends.</summary>
    public Task RunJobAsync(int place) => Launch(place, "--Rounds=0").WaitForEndAsync(_end);

    public void SaveLogs(string folder)
    {
        Directory.CreateDirectory(folder);
        Instances.ForEach(one => File.WriteAllLines(Path.Combine(folder, $"{one.Name}.log"), one.Log));
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Instances.Select(one => one.DisposeAsync().AsTask()));
        _probes.Dispose();
        _folder.Delete(recursive: true);
    }

    private static bool IsFree(int port)
    {
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private RecipeInstance Launch(int place, params string[] further)
    {
        string name = $"web-{Instances.Count + 1}";
        string[] addresses = [$"--NodeGroups:Listen=127.0.0.1:{_ports[place]}", $"--NodeGroups:Seeds:0=127.0.0.1:{_ports[0]}"];
        string[] arguments =
        [
            _program,
            .. Arguments,
            "--urls=http://127.0.0.1:0",
            $"--NodeGroups:Name={name}",
            .. HasSeedNode ? addresses : [],
            $"--Database={Database}",
            .. RecipeInstance.LogArguments,
            .. further,
        ];
        ProcessStartInfo start = new("dotnet", arguments)
        {
            WorkingDirectory = _contentRoot,
            RedirectStandardOutput = true,
        };
        Instances.Add(new RecipeInstance(place, name, start));
        return Instances[^1];
    }

    private async Task ProbeAsync(RecipeInstance instance)
    {
        while (!instance.HasStarted || !await IsReadyAsync(instance))
        {
            if (instance.HasCrashed)
            {
                throw new RecipeFailedException($"{instance.Name} ended before it was ready.");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20), _end);
        }
    }

    private async Task<bool> IsReadyAsync(RecipeInstance instance)
    {
        try
        {
            using HttpResponseMessage response = await _probes.GetAsync(new Uri(instance.Url, "/health/ready"), _end);
            return response.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
