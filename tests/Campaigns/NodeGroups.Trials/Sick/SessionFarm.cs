using System.Diagnostics;

namespace NodeGroups.Trials;

/// <summary>Processes of <c>tests/Hosts/SessionApp</c> that share their sessions.</summary>
/// <param name="name">What keeps the sessions.</param>
/// <param name="program">The path of the application.</param>
/// <param name="redis">The address of Redis; null for our cache, with a cluster key.</param>
internal sealed class SessionFarm(string name, string program, string? redis) : IAsyncDisposable
{
    /// <summary>The limit in a container of 256 MiB.</summary>
    public const long HeapLimit = 192 << 20;

    private static readonly TimeSpan s_draining = TimeSpan.FromSeconds(0.5);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("nodegroups-sick-");
    private readonly string _key = ClusterSecurity.CreateKey();
    private volatile Uri[] _urls = [];

    public string Name => name;

    public int Size { get; init; } = 3;

    /// <summary>Gets how many of the first instances have no limit of the heap.</summary>
    public int Unlimited { get; init; }

    /// <summary>Gets whether the nodes lack the distributed cache.</summary>
    public bool IsWithoutCache { get; init; }

    /// <summary>Gets whether the last instance has the workstation garbage collector, as in a container with one
    /// CPU.</summary>
    public bool IsLastOnWorkstationGc { get; init; }

    /// <summary>Gets all instances in the order of their start, also those that have been replaced.</summary>
    public List<RecipeInstance> Instances { get; } = [];

    /// <summary>Gets the addresses of the web servers that take requests.</summary>
    public IReadOnlyList<Uri> Urls => _urls;

    /// <summary>Starts the instances one by one, so that all find the key for cookies that the first has made.</summary>
    public async Task StartAsync(CancellationToken end)
    {
        for (int i = 0; i < Size; i++)
        {
            _urls = [.. _urls, await AddAsync(program, end)];
        }
    }

    /// <summary>Replaces the instances one by one. Each stops when its successor is ready, and has taken its
    /// requests.</summary>
    public async Task DeployAsync(string successor, CancellationToken end)
    {
        foreach (RecipeInstance old in Instances[^Size..])
        {
            _urls = [.. _urls[1..], await AddAsync(successor, end)];
            await Task.Delay(s_draining, end);
            await old.StopAsync(end);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Instances.Select(one => one.DisposeAsync().AsTask()));
        _folder.Delete(recursive: true);
    }

    private async Task<Uri> AddAsync(string path, CancellationToken end)
    {
        RecipeInstance instance = Launch(Instances.Count + 1, path);
        Instances.Add(instance);
        await instance.WaitUntilStartedAsync(end);
        return instance.Url;
    }

    private RecipeInstance Launch(int number, string path)
    {
        string instance = $"{name}-{number}";
        string[] store = redis is null
            ? [$"--NodeGroups:Name={instance}", $"--NodeGroups:SeedsFolder={_folder.CreateSubdirectory("seeds").FullName}"]
            : [$"--Redis={redis}"];
        string[] arguments =
        [
            path,
            "--urls=http://127.0.0.1:0",
            $"--Folder={_folder.CreateSubdirectory("keys").FullName}",
            $"--WithoutCache={IsWithoutCache}",
            .. store,
            .. RecipeInstance.LogArguments,
        ];
        ProcessStartInfo start = new("dotnet", arguments) { WorkingDirectory = _folder.CreateSubdirectory("app").FullName };
        start.Environment["NODEGROUPS_KEY"] = _key;
        start.Environment["DOTNET_GCHeapHardLimit"] = number > Unlimited ? $"{HeapLimit:X}" : null;
        if (IsLastOnWorkstationGc && number == Size)
        {
            start.Environment["DOTNET_gcServer"] = "0";
        }

        return new RecipeInstance(number, instance, start);
    }
}
