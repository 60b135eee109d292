namespace NodeGroups.Runtime;

/// <summary>Abstracts what a node needs from its process: the clock, randomness, threads, files and memory statistics.
/// Thread-safe.</summary>
/// <remarks>In production all nodes share <see cref="ProcessPlatform"/>. Each host of a test cluster has its own, so
/// that the same code runs in both.</remarks>
internal abstract class Platform
{
    /// <param name="clock">A clock that runs by itself, never fails and never goes back.</param>
    protected Platform(TimeProvider clock)
    {
        Clock = clock;
        ClockOrigin = clock.GetTimestamp();
        LagMonitor = new ProcessLagMonitor(this);
    }

    public TimeProvider Clock { get; }

    /// <summary>Gets the timestamp from which all nodes of the platform count, so that they probe together.</summary>
    public long ClockOrigin { get; }

    /// <summary>Gets the monitor that adds pool threads while handlers block; null if there is none.</summary>
    public abstract PoolWatch? PoolWatch { get; }

    /// <summary>Gets whether work queues have a <see cref="BlockedWorkerDetector"/>. Without it, they do not batch
    /// their commands.</summary>
    public abstract bool WatchesWorkers { get; }

    /// <summary>Gets the monitor of the process's lag. All nodes share it, because they share the thread
    /// pool.</summary>
    public ProcessLagMonitor LagMonitor { get; }

    /// <summary>Gets whether it is known that no work waits in the pool's queue.</summary>
    public virtual bool IsPoolIdle => false;

    /// <summary>Gets the most memory that the heap can take, which follows a container's limit.</summary>
    public virtual long HeapLimit => long.MaxValue;

    /// <summary>Gets the bytes that have survived the latest full garbage collection.</summary>
    public virtual long LiveHeapBytes => 0;

    /// <summary>Gets the CPU time that the process has used.</summary>
    public virtual TimeSpan CpuTime => TimeSpan.Zero;

    /// <summary>Gets the disk of the data folder.</summary>
    public abstract IDisk Disk { get; }

    /// <summary>Gets the disk of the folders that nodes share.</summary>
    public abstract ISharedDisk SharedDisk { get; }

    /// <summary>Gets whether the files of <see cref="SharedDisk"/> outlive a test that hosts the application.</summary>
    public virtual bool HasLastingFiles => false;

    /// <summary>Starts code that may block for long, outside the caller's execution context.</summary>
    /// <exception cref="OutOfMemoryException">The system has no free thread.</exception>
    public abstract void StartThread(string name, Action code);

    /// <summary>Puts work at the end of the pool's ordinary queue, outside the caller's execution context.</summary>
    /// <remarks>Timers bypass that queue, so starvation of the pool delays this work but not timers.</remarks>
    public virtual void QueueWork(IThreadPoolWorkItem work) =>
        ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);

    /// <summary>Runs work when the process exits normally, unless the result is disposed first.</summary>
    public virtual IDisposable? AtExit(Func<Task> work) => null;

    /// <summary>Draws a number for ids and generators. It need not be secret.</summary>
    public abstract ulong DrawSeed();

    /// <summary>Draws hexadecimal digits, in lower case, that no other node can guess.</summary>
    public abstract string DrawSecret(int digits);

    public abstract ProcessStatistics ReadStatistics();
}
