using System.Security.Cryptography;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Caching;

/// <summary>Puts a timeout on the distributed cache's access to the shared disk and the Data Protection key ring, which
/// can block forever, and logs long waits. Thread-safe.</summary>
internal sealed class DiskTimeouts(Platform platform, RestartDiagnostics diagnostics)
{
    /// <summary>The time after which a wait is logged.</summary>
    public static readonly TimeSpan LogDelay = TimeSpan.FromSeconds(1);

    /// <summary>The longest time of one step.</summary>
    public static readonly TimeSpan OperationTimeout = TimeSpan.FromSeconds(10);

    private const string KeyRing = "the Data Protection key ring";

    private readonly ISharedDisk _disk = platform.SharedDisk;

    /// <summary>The last disk operation that timed out. While it blocks, further operations would only waste threads
    /// and time.</summary>
    private volatile Task _abandoned = Task.CompletedTask;

    /// <summary>Returns whether an exception comes from the disk or a timeout, and not from a bug.</summary>
    public static bool IsProblem(Exception exception) => exception is TimeoutException || SeedFolder.IsProblem(exception);

    /// <exception cref="TimeoutException">The disk does not respond.</exception>
    public async Task<T> UseAsync<T>(string path, Func<ISharedDisk, T> use)
    {
        if (!_abandoned.IsCompleted)
        {
            throw new TimeoutException($"The disk that contains {path} is still not responding.");
        }

        Task<T> running = _disk.RunAsync(() => use(_disk));
        try
        {
            return await WaitAsync(running, $"the disk that contains {path}").ConfigureAwait(false);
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

    /// <exception cref="TimeoutException">The key ring does not respond.</exception>
    public Task<byte[]> UseKeyRingAsync(Func<byte[]> use) => WaitAsync(_disk.RunAsync(use), KeyRing);

    /// <summary>Uses the key ring once, and waits until the process has been idle for
    /// <see cref="DefaultSaving.KeyRingTimeout"/>.</summary>
    /// <remarks>A small container compiles the code of a key ring for seconds, especially with EF Core. Waiting for
    /// that delays nothing, because Data Protection loads the key ring at startup anyway.</remarks>
    /// <param name="use">Uses the key ring.</param>
    /// <param name="timeout">The longest wait of a busy process.</param>
    /// <exception cref="TimeoutException">The key ring takes longer.</exception>
    public async Task<T> UseKeyRingBrieflyAsync<T>(Func<T> use, TimeSpan timeout)
    {
        Task<T> attempt = _disk.RunAsync(use);
        Task ended = ObserveAsync(attempt);
        long since = platform.Clock.GetTimestamp();
        TimeSpan step = DefaultSaving.KeyRingTimeout / 3;
        TimeSpan idle = TimeSpan.Zero;
        while (!attempt.IsCompleted && idle < DefaultSaving.KeyRingTimeout
            && platform.Clock.GetElapsedTime(since) < timeout)
        {
            TimeSpan used = platform.CpuTime;
            await ended.WaitAsync(step, platform.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            idle += platform.CpuTime - used < DefaultSaving.BusyShare * step ? step : TimeSpan.Zero;
        }

        return attempt.IsCompleted
            ? await attempt.ConfigureAwait(false)
            : throw new TimeoutException($"Timed out after waiting for {KeyRing}. Set KeepOnDiskFor to wait longer.");
    }

    /// <summary>Uses the key ring, and retries while its store fails, as a database does after a reboot.</summary>
    /// <param name="use">Uses the key ring.</param>
    /// <param name="timeout">The longest wait.</param>
    /// <param name="beforeWait">Can end the wait by an exception.</param>
    /// <exception cref="TimeoutException">The store keeps failing, or does not respond.</exception>
    public async Task<byte[]> AwaitKeyRingAsync(Func<byte[]> use, TimeSpan timeout, Action beforeWait)
    {
        long since = platform.Clock.GetTimestamp();
        Task<byte[]>? attempt = null;
        Exception? storeError = null;
        for (int waits = 0; platform.Clock.GetElapsedTime(since) < timeout; waits++)
        {
            beforeWait();
            if (waits == 1)
            {
                diagnostics.OnWait(KeyRing, (int)timeout.TotalSeconds, storeError);
            }

            if (attempt is null)
            {
                attempt = _disk.RunAsync(use);
                _ = ObserveAsync(attempt);
            }

            try
            {
                await WaitBrieflyAsync(attempt).ConfigureAwait(false);
                if (attempt.IsCompleted)
                {
                    return await attempt.ConfigureAwait(false);
                }
            }
            catch (Exception exception) when (FindStoreError(exception) is { } error)
            {
                storeError = error;
                attempt = null;
                await Task.Delay(LogDelay, platform.Clock).ConfigureAwait(false);
            }
        }

        string cause = storeError?.Message ?? "The key ring's store is not responding.";
        throw new TimeoutException(
            $"Timed out after waiting {timeout.TotalSeconds} s for {KeyRing}. {cause}", storeError);
    }

    /// <summary>Releases a file lock without waiting for the disk.</summary>
    public void Release(IDisposable held) => _ = ObserveAsync(_disk.RunAsync(() =>
    {
        held.Dispose();
        return true;
    }));

    /// <summary>Finds the store's error, which Data Protection wraps. A wrong key or a damaged block yields only
    /// cryptographic exceptions.</summary>
    private static Exception? FindStoreError(Exception? exception) =>
        exception is CryptographicException ? FindStoreError(exception.InnerException) : exception;

    /// <summary>Disposes the result of an abandoned operation. A lock that is acquired too late would block all other
    /// instances.</summary>
    private static async Task ObserveAsync<T>(Task<T> abandoned)
    {
        await ((Task)abandoned).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (abandoned.IsCompletedSuccessfully)
        {
            (await abandoned.ConfigureAwait(false) as IDisposable)?.Dispose();
        }
    }

    private async Task WaitBrieflyAsync(Task running) =>
        await running.WaitAsync(LogDelay, platform.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task<T> WaitAsync<T>(Task<T> running, string what)
    {
        await WaitBrieflyAsync(running).ConfigureAwait(false);
        if (!running.IsCompleted)
        {
            diagnostics.OnWait(what, (int)OperationTimeout.TotalSeconds);
            await ((Task)running).WaitAsync(OperationTimeout - LogDelay, platform.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!running.IsCompleted)
        {
            _ = ObserveAsync(running);
            throw new TimeoutException($"Timed out after waiting {OperationTimeout.TotalSeconds} s for {what}.");
        }

        return await running.ConfigureAwait(false);
    }
}
