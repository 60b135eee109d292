using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;

namespace NodeGroups.Testing;

/// <summary>One process of a host, from its start to its stop or death: a generic host with the application and a
/// node.</summary>
internal sealed class HostProcess
{
    private readonly World _world;
    private readonly string _name;
    private readonly Endpoint _endpoint;
    private readonly HostClock _clock;
    private readonly ProcessNetwork _network;
    private readonly TranscriptLoggers _loggers;
    private readonly IHost _host;
    private readonly TaskCompletionSource _died = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stopRequested = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TimeSpan _startLimit;
    private TimeSpan _stopLimit;
    private Task _life = Task.CompletedTask;
    private volatile bool _hasStarted;

    /// <summary>Builds the application, without starting it.</summary>
    public HostProcess(World world, HostPlan plan)
    {
        (_world, _name, _endpoint) = (world, plan.Name, plan.Endpoint);
        _clock = new HostClock(world.Clock, plan.ClockOffset);
        _network = new ProcessNetwork(world.Network, plan.Endpoint);
        _loggers = new TranscriptLoggers(world.Transcript, plan.Name);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(
            new HostApplicationBuilderSettings { ApplicationName = plan.Name });
        builder.Logging.SetMinimumLevel(LogLevel.Information);
        plan.Configure?.Invoke(builder);
        AddSurroundings(builder, plan);
        _host = builder.Build();
    }

    public IServiceProvider Services => _host.Services;

    /// <summary>Gets whether the application has started, and has neither died nor been asked to stop.</summary>
    public bool IsRunning => _hasStarted && !HasDied && !_stopRequested.Task.IsCompleted;

    /// <summary>Gets whether the process has died or stopped.</summary>
    public bool HasEnded => HasDied || _life.IsCompleted;

    private bool HasDied => _died.Task.IsCompleted;

    /// <summary>Starts the node and the application.</summary>
    /// <exception cref="OperationCanceledException">The process died or was stopped meanwhile.</exception>
    public async Task StartAsync()
    {
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _life = LiveAsync(started);
        await Task.WhenAny(started.Task, _life, _died.Task).ConfigureAwait(false);
        if (HasDied && !started.Task.IsCompleted)
        {
            throw new OperationCanceledException($"The host {_name} was crashed or killed while it started.");
        }

        await (started.Task.IsCompleted ? started.Task : _life).ConfigureAwait(false);
    }

    /// <summary>Stops the application and the node in order. If the process dies meanwhile, this ends, too.</summary>
    public async Task StopAsync()
    {
        if (!HasEnded)
        {
            _stopRequested.TrySetResult();
            await Task.WhenAny(_life, _died.Task).Unwrap().ConfigureAwait(false);
        }
    }

    /// <summary>Ends the process at once. Nothing tells its code, which waits for ever.</summary>
    /// <param name="signal">What other nodes receive; <see cref="PeerSignal.None"/> for nothing.</param>
    public void Die(PeerSignal signal)
    {
        _died.TrySetResult();
        _loggers.Mute();
        _clock.Freeze();
        _network.End(signal);
    }

    public void SetPaused(bool isPaused)
    {
        if (HasDied)
        {
            return;
        }

        _world.Network.SetSilent(_endpoint, isPaused);
        if (isPaused)
        {
            _clock.Freeze();
        }
        else
        {
            _clock.Thaw();
        }
    }

    /// <summary>Lets a process stop even if it is paused or dead, so that it releases its real resources.</summary>
    public async Task ReleaseAsync()
    {
        _clock.Thaw();
        _stopRequested.TrySetResult();
        if (HasDied || !_hasStarted)
        {
            await _life.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        else if (!_life.IsCompleted)
        {
            await _life.ConfigureAwait(false);
        }
    }

    /// <summary>Sets clock, network and log, after the application's registrations so that they win.</summary>
    private void AddSurroundings(HostApplicationBuilder builder, HostPlan plan)
    {
        HostPlatform platform = new(_clock, plan.Random, _world.Threads);
        builder.Logging.AddProvider(_loggers);
        builder.Services.RemoveAll<TimeProvider>().AddSingleton<TimeProvider>(_clock);
        builder.Services.RemoveAll<IHostLifetime>().AddSingleton<IHostLifetime, NoLifetime>();
        builder.Services.AddSingleton(new StartPlan { Platform = platform });
        builder.Services.PostConfigure<HostOptions>(options =>
        {
            // The host would measure these with real timers.
            (_startLimit, options.StartupTimeout) = (options.StartupTimeout, Timeout.InfiniteTimeSpan);
            (_stopLimit, options.ShutdownTimeout) = (options.ShutdownTimeout, Timeout.InfiniteTimeSpan);
        });
        builder.Services.AddNodeGroups(options =>
        {
            options.Name = plan.Name;
            options.TimeProvider = _clock;
            options.TransportFactory = _network;
            (options.Listen, options.Advertise) = (plan.Endpoint.Address, null);
            (options.SeedsFile, options.ReadyFile) = (null, null);
            options.SeedSources.Clear();
            options.Seeds.Clear();
            foreach (NodeAddress seed in plan.Seeds)
            {
                options.Seeds.Add(seed);
            }
        });
    }

    /// <summary>Does what <c>RunAsync</c> of a host does: starts, waits for a request to stop, stops.</summary>
    private async Task LiveAsync(TaskCompletionSource started)
    {
        IHostApplicationLifetime lifetime = Services.GetRequiredService<IHostApplicationLifetime>();
        lifetime.ApplicationStopping.Register(OnStopping);
        _ = _stopRequested.Task.ContinueWith(_ => lifetime.StopApplication(), TaskScheduler.Default);
        try
        {
            using (CancellationTokenSource limit = new(_startLimit, _clock))
            {
                await _host.StartAsync(limit.Token).ConfigureAwait(false);
            }

            _hasStarted = true;
            started.SetResult();
            await _stopRequested.Task.ConfigureAwait(false);
            using (CancellationTokenSource limit = new(_stopLimit, _clock))
            {
                await _host.StopAsync(limit.Token).ConfigureAwait(false);
            }
        }
        finally
        {
            await ((IAsyncDisposable)_host).DisposeAsync().ConfigureAwait(false);
            _network.End(PeerSignal.Reset);
        }
    }

    /// <summary>Follows an application that stops itself. If a service has thrown, the run fails, so that the test
    /// shows the exception and not what is missing afterwards.</summary>
    private void OnStopping()
    {
        if (!_stopRequested.TrySetResult() || HasDied)
        {
            return;
        }

        _world.Log($"{_name} stops itself");
        BackgroundService? failed = Services.GetServices<IHostedService>().OfType<BackgroundService>()
            .FirstOrDefault(static service => service.ExecuteTask is { IsFaulted: true });
        if (failed is not null)
        {
            _world.Fail(new InvalidOperationException(
                $"{failed.GetType().Name} threw an exception on {_name}, which stops the application.",
                failed.ExecuteTask!.Exception!.InnerException));
        }
    }

    /// <summary>Replaces the console's lifetime, which would handle the signals of the process.</summary>
    private sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
