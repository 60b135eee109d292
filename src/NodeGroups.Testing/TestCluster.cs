using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;

namespace NodeGroups.Testing;

/// <summary>A cluster for tests, whose hosts run your application with real nodes. The test controls the network
/// between the hosts, and can partition it. Thread-safe.</summary>
/// <remarks><see cref="RunAsync(int, Func{TestCluster, Task}, CancellationToken)"/> runs a scenario in virtual time,
/// where a seed repeats it exactly. <see cref="Start"/> gives the same cluster in real time.</remarks>
public sealed partial class TestCluster : IAsyncDisposable
{
    /// <summary>The number of other hosts that a node has as seed nodes.</summary>
    private const int SeedLimit = 8;

    /// <summary>The longest time that a timer of the system accepts.</summary>
    private static readonly TimeSpan s_realWaitLimit = TimeSpan.FromMilliseconds(uint.MaxValue - 1);

    private readonly World _world;
    private readonly long _started;
    private readonly Lock _lock = new();
    private readonly ITimer? _checks;
    private readonly List<HostProcess>? _processes;
    private readonly TaskCompletionSource _disposed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TestHost[] _hosts = [];
    private bool _hasEnded;
    private bool _hasReportedFailure;

    /// <summary>Creates a cluster.</summary>
    /// <param name="world">Its world.</param>
    /// <param name="checkInterval">In real time, how often conditions are checked. Null in virtual time, whose run
    /// checks them.</param>
    internal TestCluster(World world, TimeSpan? checkInterval)
    {
        _world = world;
        _started = world.Clock.GetTimestamp();
        Random = new Random((int)world.Random.Split("scenario").NextUInt64() & int.MaxValue);
        Conditions = new Conditions(world.Fail);
        if (checkInterval is { } interval)
        {
            _processes = [];
            _checks = world.Clock.CreateTimer(CheckConditions, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _checks.Change(interval, Timeout.InfiniteTimeSpan);
        }

        // The timer is not periodic. While a condition blocks, each tick would take another thread from the pool, until
        // none is left for the hosts or for the work that the condition awaits.
        void CheckConditions(object? state)
        {
            Conditions.Check();
            _checks!.Change(checkInterval.Value, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Gets the seed of the run.</summary>
    public int Seed => _world.Seed;

    /// <summary>Gets a random number generator that is derived from the seed, for the scenario and for your
    /// application.</summary>
    /// <remarks>Like any <see cref="System.Random"/>, it is not thread-safe, which matters only in real time.</remarks>
    public Random Random { get; }

    /// <summary>Gets the cluster's clock, for the scenario and for fakes that belong to no host.</summary>
    public TimeProvider Clock => _world.Clock;

    /// <summary>Gets the time since the cluster was created.</summary>
    public TimeSpan Elapsed => Clock.GetElapsedTime(_started);

    /// <summary>Gets all hosts in the order in which they first started, including hosts that are no longer
    /// running.</summary>
    public IReadOnlyList<TestHost> Hosts => Volatile.Read(ref _hosts);

    /// <summary>Gets the latest 10,000 lines of the run so far: the scenario's steps and the hosts' logs.</summary>
    public IReadOnlyList<string> Transcript =>
        [.. _world.Transcript.Lines.SelectMany(static line => line.ListTexts())];

    /// <summary>Gets or sets the virtual time after which the run fails, so that it cannot wait for ever.</summary>
    /// <value>One hour by default. It has no effect in real time.</value>
    /// <exception cref="ArgumentOutOfRangeException">The value is not above zero.</exception>
    public TimeSpan TimeLimit
    {
        get;
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(value, TimeSpan.Zero);
            field = value;
        }
    } = TimeSpan.FromHours(1);

    /// <summary>Gets or sets whether code may start timers on the system clock. If such a timer fires, the run cannot
    /// be reproduced from its seed.</summary>
    /// <value>False by default, so starting such a timer fails a virtual run immediately. This property has no effect
    /// in real time.</value>
    public bool AllowsRealTimers { get; set; }

    internal Conditions Conditions { get; }

    /// <summary>Gets the lines of <see cref="Transcript"/> with their event IDs.</summary>
    internal TranscriptLine[] Lines => _world.Transcript.Lines;

    /// <summary>Starts a host, whose node joins the nodes of the other hosts.</summary>
    /// <param name="name">The name of the host and of its node.</param>
    /// <param name="configure">A callback that adds your application to the host, and runs again for each restart. Pass
    /// null to run only a node.</param>
    /// <returns>The host, once its node has joined and its hosted services have started.</returns>
    /// <remarks>The host reads no configuration files or environment variables. After <paramref name="configure"/> has
    /// run, the cluster sets the <see cref="TimeProvider"/> and the node's name, address, seed nodes and
    /// transport.</remarks>
    /// <exception cref="ArgumentException">The name is not valid, or another host has it.</exception>
    /// <exception cref="OperationCanceledException">The host was crashed, killed or stopped during startup.</exception>
    public Task<TestHost> StartAsync(string name, Action<IHostApplicationBuilder>? configure = null) =>
        StartAsync(name, configure, new TestHostSetup());

    /// <summary>Starts a host with a <see cref="TestHostSetup"/>. The setup specifies the host's address and zone, and
    /// whether its node uses the seed nodes that the application configures.</summary>
    /// <param name="name">The name of the host and of its node.</param>
    /// <param name="configure">A callback that adds your application to the host, and runs again for each restart. Pass
    /// null to run only a node.</param>
    /// <param name="setup">The host's address, and whether it keeps its seed nodes.</param>
    /// <returns>The host, once its node has joined and its hosted services have started.</returns>
    /// <exception cref="ArgumentException">The name or the address is not valid, or another host has the
    /// name.</exception>
    /// <exception cref="InvalidOperationException">Another host's process is using the address.</exception>
    /// <exception cref="OperationCanceledException">The host was crashed, killed or stopped during startup.</exception>
    public async Task<TestHost> StartAsync(string name, Action<IHostApplicationBuilder>? configure, TestHostSetup setup)
    {
        ArgumentNullException.ThrowIfNull(setup);
        return await StartAsync(name, Create, static builder => builder.Build(), setup).ConfigureAwait(false);

        HostApplicationBuilder Create()
        {
            // The hosts are instances of one application, which share their keys by its name.
            HostApplicationBuilder builder =
                Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { ApplicationName = "TestApplication" });
            builder.Logging.SetMinimumLevel(LogLevel.Information);
            configure?.Invoke(builder);
            return builder;
        }
    }

    /// <summary>Starts a host from your own builder, such as the builder of a web application on a test
    /// server.</summary>
    /// <typeparam name="TBuilder">The builder's type.</typeparam>
    /// <param name="name">The name of the host and of its node.</param>
    /// <param name="create">Creates the builder, and registers the application's services.</param>
    /// <param name="build">Builds the application, and adds its middleware and endpoints. This callback must not start
    /// the application.</param>
    /// <param name="setup">The host's address, and whether it keeps its seed nodes; null for the defaults.</param>
    /// <returns>The host, once its node has joined and its hosted services have started.</returns>
    /// <remarks>Both callbacks run again for each restart. Between the two, the cluster sets the clocks and the node's
    /// name, address, seed nodes and transport, and replaces the console logger with the transcript.</remarks>
    /// <exception cref="ArgumentException">The name or the address is not valid, or another host has the
    /// name.</exception>
    /// <exception cref="InvalidOperationException">Another host's process is using the address.</exception>
    /// <exception cref="OperationCanceledException">The host was crashed, killed or stopped during startup.</exception>
    public async Task<TestHost> StartAsync<TBuilder>(
        string name, Func<TBuilder> create, Func<TBuilder, IHost> build, TestHostSetup? setup = null)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(create);
        ArgumentNullException.ThrowIfNull(build);
        return await StartHostAsync(name, Build, setup ?? new TestHostSetup()).ConfigureAwait(false);

        Task<IHost> Build(Action<IServiceCollection> addSurroundings)
        {
            TBuilder builder = create();
            addSurroundings(builder.Services);
            return Task.FromResult(build(builder));
        }
    }

    /// <summary>Starts a host that runs an application's own <c>Program.cs</c>, unchanged.</summary>
    /// <typeparam name="TProgram">Any type of the application's assembly, such as <c>Program</c>.</typeparam>
    /// <param name="name">The name of the host and of its node.</param>
    /// <param name="configure">A callback that changes the application's services after its own registrations, for
    /// example to add fakes.</param>
    /// <param name="arguments">Command-line arguments, such as <c>--ConnectionStrings:Shop=…</c>.</param>
    /// <param name="setup">The host's address, and whether it keeps its seed nodes; null for the defaults.</param>
    /// <returns>The host, once its node has joined and its hosted services have started.</returns>
    /// <remarks>The program's <c>Main</c> runs until it starts its host, and runs again for each restart. Starting the
    /// host throws <see cref="HostAbortedException"/> in the program, and the cluster then runs the host. The
    /// environment is <c>Development</c>, and the content root is the folder of the tests. A web application runs on
    /// the server from the package <c>Microsoft.AspNetCore.TestHost</c>, which the test project must
    /// reference.</remarks>
    /// <exception cref="ArgumentException">The name or the address is not valid, another host has the name, or the
    /// assembly has no entry point.</exception>
    /// <exception cref="InvalidOperationException">The program ended without starting a host, or another host's process
    /// is using the address.</exception>
    /// <exception cref="OperationCanceledException">The host was crashed, killed or stopped during startup.</exception>
    public async Task<TestHost> StartAsync<TProgram>(
        string name, Action<IServiceCollection>? configure = null, IEnumerable<string>? arguments = null, TestHostSetup? setup = null)
    {
        ArgumentNullException.ThrowIfNull(name);
        ProgramApplication program = new(typeof(TProgram).Assembly, arguments ?? [], configure);
        return await StartHostAsync(name, program.BuildAsync, setup ?? new TestHostSetup()).ConfigureAwait(false);
    }

    /// <summary>Shuts a host down gracefully: its services stop, and its node leaves the cluster. A paused host shuts
    /// down when its pause ends.</summary>
    /// <param name="host">The host. If it is not running, nothing happens.</param>
    /// <returns>A task that completes when the host has stopped.</returns>
    public Task StopAsync(TestHost host)
    {
        if (Own(host).Process is not { HasEnded: false } process)
        {
            return Task.CompletedTask;
        }

        _world.Log($"stop {host}");
        return process.StopAsync();
    }

    /// <summary>Starts a new process on a host, with new services and a new node at the same address. If the host is
    /// still running, it is shut down first.</summary>
    /// <param name="host">The host.</param>
    /// <returns>A task that completes when the node has joined and the hosted services have started.</returns>
    public async Task RestartAsync(TestHost host)
    {
        await StopAsync(host).ConfigureAwait(false);
        _world.Log($"restart {host}");
        await StartProcessAsync(host).ConfigureAwait(false);
    }

    /// <summary>Waits for the given time on the cluster's clock, while the hosts keep running. In a virtual run, the
    /// clock jumps ahead whenever all code is waiting.</summary>
    /// <param name="time">The time to wait.</param>
    /// <returns>A task that completes when the time has passed.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative.</exception>
    public async Task DelayAsync(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        await WaitAsync(new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), time)
            .ConfigureAwait(false);
    }

    /// <summary>Waits until a condition is true, while the hosts keep running.</summary>
    /// <param name="condition">The condition. It is checked whenever all code is waiting in virtual time, and every 10
    /// milliseconds in real time.</param>
    /// <param name="within">The longest time to wait. If null, the limit is ten minutes in virtual time, or one minute
    /// in real time.</param>
    /// <param name="text">The condition's source text, which the compiler passes.</param>
    /// <returns>A task that completes when the condition is true.</returns>
    /// <exception cref="TimeoutException">The condition did not become true in time.</exception>
    public async Task UntilAsync(
        Func<bool> condition, TimeSpan? within = null, [CallerArgumentExpression(nameof(condition))] string text = "")
    {
        ArgumentNullException.ThrowIfNull(condition);
        TimeSpan limit = within ?? TimeSpan.FromMinutes(_checks is null ? 10 : 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, TimeSpan.Zero, nameof(within));
        TaskCompletionSource met = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using IDisposable waiting = Conditions.Await(condition, met);

        // If no host runs, time passes without a check, and a condition on the clock may have become true.
        if (!await WaitAsync(met, limit).ConfigureAwait(false) && !condition())
        {
            string lines = _checks is null ? string.Empty : FailureText.DescribeLines(_world.Transcript.Lines);
            throw new TimeoutException($"The condition did not become true within {limit}: {text}{lines}");
        }
    }

    /// <summary>Requires a condition to stay true from now on. The run fails if the condition becomes false.</summary>
    /// <param name="condition">The condition, which is checked as for <see cref="UntilAsync"/>.</param>
    /// <param name="text">The condition's source text, which the compiler passes.</param>
    /// <returns>An object that ends the checks when you dispose it.</returns>
    /// <remarks>In real time, the failure is thrown by the next wait, or when the cluster is disposed.</remarks>
    public IDisposable Always(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string text = "")
    {
        ArgumentNullException.ThrowIfNull(condition);
        return Conditions.Require(condition, text);
    }

    /// <summary>Writes a line of the scenario into the transcript.</summary>
    /// <param name="text">The line.</param>
    public void Log(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        _world.Log(text);
    }

    /// <summary>Stops all hosts of a real-time cluster, including crashed hosts. A virtual run does not need to call
    /// this method.</summary>
    /// <returns>A task that completes when the hosts have stopped.</returns>
    /// <exception cref="TestClusterException">The run has failed, and no wait has reported it.</exception>
    /// <exception cref="TimeoutException">A host was still running five seconds after its <c>ShutdownTimeout</c>
    /// expired. A <c>ShutdownTimeout</c> of more than one minute counts as one minute.</exception>
    public async ValueTask DisposeAsync()
    {
        HostProcess[] processes;
        lock (_lock)
        {
            if (_hasEnded || _processes is null)
            {
                return;
            }

            (_hasEnded, processes) = (true, [.. _processes]);
        }

        await _checks!.DisposeAsync().ConfigureAwait(false);
        Conditions.Check();
        _disposed.SetResult();
        Task released = Task.WhenAll(processes.Select(static process => process.ReleaseAsync()));
        await released.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_hasReportedFailure)
        {
            ThrowIfFailed();
        }

        await released.ConfigureAwait(false);
    }

    /// <summary>Ends a virtual run by killing all processes, so that none affects the next run.</summary>
    internal void End()
    {
        _hasEnded = true;
        Array.ForEach(_hosts, static host => host.Process?.Die(PeerSignal.None));
    }

    private async Task<TestHost> StartHostAsync(string name, HostApplication application, TestHostSetup setup)
    {
        if (setup.Address is { } address && !NodeOptionsValidator.IsSeed(address))
        {
            throw new ArgumentException("The address needs a host and a port, as in 10.0.0.1:7400.", nameof(setup));
        }

        if (setup.Zone is { } zone && string.IsNullOrWhiteSpace(zone))
        {
            throw new ArgumentException("The zone name is empty. For a host without a zone, use null.", nameof(setup));
        }

        if (!NameRules.IsValid(name))
        {
            throw new ArgumentException($"A host's name must have {NodeOptionsValidator.NameRule}.", nameof(name));
        }

        TestHost host;
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_hasEnded, this);
            if (Array.Exists(_hosts, other => other.Name == name))
            {
                throw new ArgumentException(
                    $"A host named {name} already exists. Choose another name, or call RestartAsync.", nameof(name));
            }

            ThrowIfInUse(setup.Address);
            host = new TestHost(_world, name, application, setup);
            _hosts = [.. _hosts, host];
        }

        _world.Log($"start {name}");
        await StartProcessAsync(host).ConfigureAwait(false);
        return host;
    }

    private Task StartProcessAsync(TestHost host)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_hasEnded, this);
            if (host.Process is { HasEnded: false })
            {
                throw new InvalidOperationException($"The host {host} is already being restarted.");
            }

            ThrowIfInUse(host.Address);

            // A node is its own seed, too, so that it starts alone if no other answers.
            IEnumerable<TestHost> others = _hosts.Where(other => other != host)
                .OrderBy(static other => !other.IsRunning).Take(SeedLimit);
            HostProcess process = host.CreateProcess([host.Address, .. others.Select(static other => other.Address)]);
            _processes?.Add(process);
            return process.StartAsync();
        }
    }

    private void ThrowIfInUse(NodeAddress? address)
    {
        if (Array.Find(_hosts, host => host.Address == address && host.Process is { HasEnded: false }) is { } user)
        {
            throw new InvalidOperationException(
                $"The host {user} is using the address {address}. Stop that host first.");
        }
    }

    /// <summary>Waits for an event, with a timeout.</summary>
    /// <returns>False if the timeout expired.</returns>
    private async Task<bool> WaitAsync(TaskCompletionSource happened, TimeSpan time)
    {
        // Not Task.Delay, which drops parts of a millisecond and refuses more than 49 days.
        TimeSpan due = _checks is not null && time > s_realWaitLimit ? Timeout.InfiniteTimeSpan : time;
        using ITimer timer = Clock.CreateTimer(OnOver, null, due, Timeout.InfiniteTimeSpan);
        await Task.WhenAny(happened.Task, _world.Failure, _disposed.Task).ConfigureAwait(false);
        ThrowIfFailed();
        ObjectDisposedException.ThrowIf(!happened.Task.IsCompleted, this);
        if (happened.Task.IsCanceled)
        {
            return false;
        }

        await happened.Task.ConfigureAwait(false);
        return true;

        void OnOver(object? state)
        {
            // In real time, a short wait or a busy machine may have left no time for a check.
            if (_checks is not null && !_disposed.Task.IsCompleted)
            {
                Conditions.Check();
            }

            happened.TrySetCanceled();
        }
    }

    private void ThrowIfFailed()
    {
        if (_world.Failure.IsCompleted)
        {
            _hasReportedFailure = true;
            Exception cause = _world.Failure.Result;
            RunResult result = RunResult.Of(Seed, Elapsed, _world.Transcript, FailureText.DescribeCause(cause));
            throw new TestClusterException(result, replayCommand: null, cause);
        }
    }

    private TestHost Own(TestHost host, [CallerArgumentExpression(nameof(host))] string name = "")
    {
        ArgumentNullException.ThrowIfNull(host, name);
        return host.World == _world ? host : throw new ArgumentException($"{host} is a host of another cluster.", name);
    }
}
