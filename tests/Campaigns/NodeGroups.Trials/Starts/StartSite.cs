using System.Diagnostics;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The containers, the seeds folder and the processes of one run of a case. Nothing else uses the containers'
/// networks, so a case can use fixed ports.</summary>
/// <remarks>A violated expectation throws <see cref="RecipeFailedException"/>.</remarks>
/// <param name="program">The version that the case tests.</param>
/// <param name="release">The newest release.</param>
/// <param name="cancellationToken">Cancels all waiting.</param>
internal sealed class StartSite(string program, string release, CancellationToken cancellationToken) : IAsyncDisposable
{
    private const int Containers = 2;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(50);

    private readonly HostNetwork _network = HostNetwork.Create(Containers);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("nodegroups-");
    private readonly List<JobInstance> _instances = [];
    private readonly List<JobInstance> _members = [];

    /// <summary>Gets the default settings, which have no seeds.</summary>
    public InstanceSettings Plain => new(program);

    public InstanceSettings WithFolder => Plain with { SeedsFolder = _folder.FullName };

    public string Release => release;

    /// <summary>Gets the running instances that must form one cluster.</summary>
    public IReadOnlyList<JobInstance> Members => _members;

    /// <summary>Gets the longest times of all restarts so far.</summary>
    public StartTimes Times { get; private set; } = new(Ready: 0, Whole: 0);

    public static void Require(bool condition, string problem)
    {
        if (!condition)
        {
            throw new RecipeFailedException(problem);
        }
    }

    /// <summary>Starts a process that is not one of the <see cref="Members"/>, without waiting for it.</summary>
    public JobInstance Launch(InstanceSettings settings)
    {
        ProcessStartInfo start = settings.Prepare();
        _network.Place(start, settings.Container);
        int number = _instances.Count + 1;
        _instances.Add(new(settings, DateTimeOffset.UtcNow, new RecipeInstance(number, $"instance-{number}", start)));
        return _instances[^1];
    }

    /// <summary>Starts a process that is not one of the <see cref="Members"/>, and waits until it is ready.</summary>
    public async Task<JobInstance> StartOutsiderAsync(InstanceSettings settings)
    {
        JobInstance outsider = Launch(settings);
        await WaitUntilReadyAsync(outsider);
        return outsider;
    }

    /// <summary>Starts members at the same time, and waits until all members list each other.</summary>
    public async Task<StartTimes> JoinAsync(params InstanceSettings[] settings)
    {
        JobInstance[] started = [.. settings.Select(Launch)];
        _members.AddRange(started);
        await Task.WhenAll(started.Select(WaitUntilReadyAsync));
        await WaitUntilAsync("all members list each other", IsWhole);
        TimeSpan whole = DateTimeOffset.UtcNow - started[0].LaunchedAt;
        TimeSpan ready = started.Max(static one => one.ReadyAt!.Value - one.LaunchedAt);
        return new(ready.TotalSeconds, whole.TotalSeconds);
    }

    /// <summary>Starts members one by one.</summary>
    public async Task FormAsync(params InstanceSettings[] settings)
    {
        foreach (InstanceSettings one in settings)
        {
            await JoinAsync(one);
        }
    }

    /// <summary>Starts members at the same time, and records their <see cref="Times"/>.</summary>
    public async Task RestartAsync(params InstanceSettings[] settings)
    {
        StartTimes times = await JoinAsync(settings);
        Times = new(Math.Max(Times.Ready, times.Ready), Math.Max(Times.Whole, times.Whole));
    }

    /// <summary>Restarts each member with changed settings, the oldest first.</summary>
    public async Task RollAsync(Func<InstanceSettings, InstanceSettings> change)
    {
        foreach (JobInstance member in _members.ToArray())
        {
            await EndAsync(isKill: false, member);
            await RestartAsync(change(member.Settings));
        }
    }

    /// <summary>Ends members at the same time, with SIGKILL or SIGTERM.</summary>
    public Task EndAsync(bool isKill, params JobInstance[] members)
    {
        RequireRunning(members);
        _members.RemoveAll(members.Contains);
        return Task.WhenAll(members.Select(EndOneAsync)).WaitAsync(s_timeout, cancellationToken);

        Task EndOneAsync(JobInstance one) =>
            isKill ? one.Process.KillAsync() : one.Process.StopAsync(cancellationToken);
    }

    /// <summary>Waits for a condition, while all members must keep running.</summary>
    public async Task WaitUntilAsync(string what, Func<bool> holds, TimeSpan? timeout = null)
    {
        TimeSpan limit = timeout ?? s_timeout;
        Stopwatch watch = Stopwatch.StartNew();
        while (!holds())
        {
            RequireRunning(_members);
            Require(watch.Elapsed < limit, $"Waited {limit.TotalSeconds} s in vain until {what}.");
            await Task.Delay(s_pollInterval, cancellationToken);
        }
    }

    /// <summary>Lets time pass, in which no process may end by itself.</summary>
    public async Task DelayAsync(TimeSpan time)
    {
        await Task.Delay(time, cancellationToken);
        RequireRunning(_instances);
    }

    public Task WaitForOneWorkerAsync() => WaitUntilAsync(
        "the members are one cluster with one worker",
        () => IsWhole() && _members.Count(static member => member.IsWorking) == 1);

    /// <summary>Accepts that a process has ended by itself, and reads the rest of its output.</summary>
    public Task<int> ReadExitCodeAsync(JobInstance instance) => instance.Process.WaitForExitAsync(cancellationToken);

    public void SaveLogs(string file) =>
        File.WriteAllLines(file, _instances.SelectMany(static one => one.Process.Log.Prepend($"--- {one}")));

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_instances.Select(static one => one.Process.DisposeAsync().AsTask()));
        _network.Dispose();
        _folder.Delete(recursive: true);
    }

    private static void RequireRunning(IEnumerable<JobInstance> instances)
    {
        if (instances.FirstOrDefault(static one => one.Process.HasCrashed) is { } ended)
        {
            throw new RecipeFailedException($"{ended.Process.DescribeCrash()} {ended.Error}");
        }
    }

    private Task WaitUntilReadyAsync(JobInstance instance) => WaitUntilAsync($"{instance} is ready", () =>
    {
        RequireRunning([instance]);
        return instance.ReadyAt is not null;
    });

    private bool IsWhole() => _members.All(member => _members.All(member.Lists));
}
