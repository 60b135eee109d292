using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Caching;

/// <summary>Gives each wait for the shared disk or the key ring a limit and a log line. Both can block for ever. Thread-safe.</summary>
internal sealed class BoundedDisk(Platform platform, RestartDiagnostics diagnostics)
{
    /// <summary>The time after which a wait is logged.</summary>
    public static readonly TimeSpan Notice = TimeSpan.FromSeconds(1);

    /// <summary>The longest time of one step.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    private readonly ISharedDisk _disk = platform.SharedDisk;

    /// <summary>The last use of the disk that has timed out. While it blocks, others would only take more threads and time.</summary>
    private volatile Task _abandoned = Task.CompletedTask;

    /// <summary>Returns whether an exception comes from the disk or a limit, and not from a defect.</summary>
    public static bool IsProblem(Exception exception) => exception is TimeoutException || SeedFolder.IsProblem(exception);

    /// <exception cref="TimeoutException">The disk does not answer.</exception>
    public async Task<T> UseAsync<T>(string path, Func<ISharedDisk, T> use)
    {
        if (!_abandoned.IsCompleted)
        {
            throw new TimeoutException($"The disk of {path} still does not answer.");
        }

        Task<T> running = _disk.RunAsync(() => use(_disk));
        try
        {
            return await WaitAsync(running, $"the disk of {path}").ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            _abandoned = running;
            throw;
        }
    }

    /// <inheritdoc cref="UseAsync"/>
    public Task ChangeAsync(string path, Action<ISharedDisk> change) => UseAsync(path, disk =>
    {
        change(disk);
        return true;
    });

    /// <exception cref="TimeoutException">The key ring does not answer.</exception>
    public Task<byte[]> UseKeyRingAsync(Func<byte[]> use) => WaitAsync(_disk.RunAsync(use), "the key ring of Data Protection");

    /// <summary>Ends a lock without waiting for the disk.</summary>
    public void Release(IDisposable held) => _ = ObserveAsync(_disk.RunAsync(() =>
    {
        held.Dispose();
        return true;
    }));

    /// <summary>A lock that comes after its caller has left would hold up all other instances.</summary>
    private static async Task ObserveAsync<T>(Task<T> abandoned)
    {
        await ((Task)abandoned).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (abandoned.IsCompletedSuccessfully)
        {
            (await abandoned.ConfigureAwait(false) as IDisposable)?.Dispose();
        }
    }

    private async Task<T> WaitAsync<T>(Task<T> running, string what)
    {
        await ((Task)running).WaitAsync(Notice, platform.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!running.IsCompleted)
        {
            diagnostics.OnWait(what, (int)Limit.TotalSeconds);
            await ((Task)running).WaitAsync(Limit - Notice, platform.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!running.IsCompleted)
        {
            _ = ObserveAsync(running);
            throw new TimeoutException($"It has waited {Limit.TotalSeconds} s for {what}.");
        }

        return await running.ConfigureAwait(false);
    }
}
