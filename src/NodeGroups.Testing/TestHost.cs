using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Protocol;

namespace NodeGroups.Testing;

/// <summary>A simulated machine in a test cluster, which runs your application with a node. The host keeps its name,
/// address, clock and data folder when its process is restarted.</summary>
public sealed class TestHost
{
    private static readonly TimeSpan s_offsetLimit = TimeSpan.FromDays(10_000);

    private readonly HostApplication _application;
    private readonly HostDisk _disk = new();
    private readonly TestHostSetup _setup;
    private ulong _starts;
    private long _clockOffset;

    internal TestHost(World world, string name, HostApplication application, TestHostSetup setup)
    {
        World = world;
        Name = name;
        _application = application;
        _setup = setup;
        Endpoint = world.Network.AddEndpoint(setup.Address, setup.Zone);
    }

    /// <summary>Gets the name of the host and of its node.</summary>
    public string Name { get; }

    /// <summary>Gets the address of the host's node.</summary>
    public NodeAddress Address => Endpoint.Address;

    /// <summary>Gets the host's zone, as set in <see cref="TestHostSetup.Zone"/>; null if the host has no
    /// zone.</summary>
    public string? Zone => Endpoint.Zone;

    /// <summary>Gets whether the application has started, and has not been stopped, crashed or killed since. A paused
    /// host counts as running.</summary>
    public bool IsRunning => Process is { IsRunning: true };

    /// <summary>Gets the service provider of the application that the host started last. After a crash, the services
    /// keep the state that they had at that moment.</summary>
    public IServiceProvider Services =>
        Process?.Services ?? throw new InvalidOperationException($"The application of {Name} has not been built.");

    /// <summary>Gets the host's node. After a restart, this property returns the new node.</summary>
    public INode Node => Get<INode>();

    /// <summary>Gets or sets how far the host's date and time are ahead of the cluster's clock.</summary>
    /// <value>Zero by default; negative for a clock that is behind; at most 10,000 days either way.</value>
    /// <remarks>The offset changes <see cref="TimeProvider.GetUtcNow"/>. As on a real machine, timers and timestamps
    /// are not affected.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">The value is more than 10,000 days from zero.</exception>
    public TimeSpan ClockOffset
    {
        get => new(Volatile.Read(ref _clockOffset));
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, -s_offsetLimit);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(value, s_offsetLimit);
            Volatile.Write(ref _clockOffset, value.Ticks);
            World.Log($"set the clock of {Name} off by {value}");
        }
    }

    /// <summary>Gets or sets the host's upload bandwidth in bytes per second. The host's connections share the
    /// bandwidth evenly.</summary>
    /// <value>Null by default, for no limit.</value>
    /// <exception cref="ArgumentOutOfRangeException">The value is not above zero.</exception>
    public long? UploadLimit
    {
        get => Endpoint.Uplink.Limit;
        set
        {
            if (value <= 0)
            {
                throw new ArgumentOutOfRangeException(
                    nameof(value), value, "UploadLimit must be above zero, or null for no limit.");
            }

            lock (World.Network.Lock)
            {
                Endpoint.Uplink.Limit = value;
            }

            World.Log(value is null
                ? $"end the upload limit of {Name}"
                : $"limit the upload of {Name} to {value} bytes a second");
        }
    }

    /// <summary>Gets or sets the delay with which the host receives each frame and fires each timer, as in a process
    /// that waits for CPU time.</summary>
    /// <value>Zero by default; at most one hour.</value>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative or above one hour.</exception>
    public TimeSpan Lag
    {
        get => Endpoint.Lag;
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.Zero);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(value, TimeSpan.FromHours(1));
            lock (World.Network.Lock)
            {
                Endpoint.Lag = value;
            }

            World.Log($"set the lag of {Name} to {Transcript.Format(value)}");
        }
    }

    /// <summary>Gets the bytes of all frames that the host's processes have sent.</summary>
    public long BytesSent => Endpoint.Uplink.BytesSent;

    internal World World { get; }

    internal Endpoint Endpoint { get; }

    internal HostProcess? Process { get; private set; }

    /// <summary>Resolves a service from the host's <see cref="Services"/>. The type can also be that of a hosted
    /// service.</summary>
    /// <typeparam name="T">The service's type.</typeparam>
    /// <returns>The service.</returns>
    /// <exception cref="InvalidOperationException">The host has no such service, or has stopped.</exception>
    public T Get<T>()
        where T : notnull
    {
        try
        {
            return Services.GetService(typeof(T)) is T service ? service
                : Services.GetServices<IHostedService>().FirstOrDefault(static one => one is T) is T hosted ? hosted
                : throw new InvalidOperationException($"The host {Name} has no service of the type {typeof(T)}.");
        }
        catch (ObjectDisposedException exception)
        {
            throw new InvalidOperationException(
                $"The host {Name} has stopped, and its services are disposed. Check IsRunning first.", exception);
        }
    }

    /// <summary>Simulates a starved thread pool on the host, which delays every incoming frame. Unlike with
    /// <see cref="Lag"/>, timers still fire on time.</summary>
    /// <param name="delay">The delay; at most one hour. Zero ends the starvation, which otherwise continues across
    /// restarts.</param>
    /// <remarks>The host's node measures the same delay in the thread pool's queue. The application's own tasks are not
    /// delayed. The delay adds to <see cref="Lag"/>.</remarks>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="delay"/> is negative or above one
    /// hour.</exception>
    public void Starve(TimeSpan delay)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, TimeSpan.FromHours(1));
        lock (World.Network.Lock)
        {
            Endpoint.Starvation = delay;
        }

        World.Log(delay == TimeSpan.Zero
            ? $"end the starvation of {Name}"
            : $"starve the pool of {Name} by {Transcript.Format(delay)}");
    }

    /// <summary>Returns the host's name.</summary>
    /// <returns>The name.</returns>
    public override string ToString() => Name;

    /// <summary>Creates the host's next process. The previous process must have ended.</summary>
    internal HostProcess CreateProcess(IReadOnlyList<NodeAddress> seeds)
    {
        DeterministicRandom random = World.Random.Split("hosts").Split(Name).Split(_starts++);
        IReadOnlyList<NodeAddress>? givenSeeds = _setup.KeepsSeeds ? null : seeds;
        Process = new HostProcess(
            World,
            new HostPlan(Name, Endpoint, _application, givenSeeds, random, () => ClockOffset, _disk, _setup.HeapLimit));
        World.Network.Activate(Endpoint);
        return Process;
    }
}
