using System.Net;
using System.Net.Sockets;

namespace NodeGroups.Transport;

/// <summary>Connects to a host that has several IP addresses, and keeps the first connection that succeeds.</summary>
/// <remarks>An address may drop packets silently, so the next address is tried before the previous attempt times out
/// (Happy Eyeballs, RFC 8305).</remarks>
internal static class ParallelConnect
{
    /// <summary>The time after which the next address is tried, too.</summary>
    public static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);

    /// <summary>Tries the addresses in order. An attempt starts when an earlier attempt fails, or after
    /// <see cref="HeadStart"/>. Keeps the first connection and closes the others.</summary>
    /// <param name="addresses">At least one address.</param>
    /// <param name="connect">Connects to one of them.</param>
    /// <param name="timeProvider">The clock.</param>
    /// <param name="cancellationToken">Cancels all attempts.</param>
    /// <exception cref="SocketException">No address answers. The error is a refusal if one of them refused.</exception>
    public static Task<Socket> RunAsync(
        IReadOnlyList<IPAddress> addresses,
        Func<IPAddress, CancellationToken, Task<Socket>> connect,
        TimeProvider timeProvider,
        CancellationToken cancellationToken) =>
        addresses.Count == 1
            ? connect(addresses[0], cancellationToken)
            : RaceAsync(addresses, connect, timeProvider, cancellationToken);

    private static async Task<Socket> RaceAsync(
        IReadOnlyList<IPAddress> addresses,
        Func<IPAddress, CancellationToken, Task<Socket>> connect,
        TimeProvider timeProvider,
        CancellationToken cancellationToken)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task<Socket>> running = [];
        Task<Socket>? problem = null;
        try
        {
            for (int next = 0; next < addresses.Count || running.Count > 0;)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (next < addresses.Count)
                {
                    running.Add(connect(addresses[next++], over.Token));
                }

                Task<Socket>? ended = await WaitAsync(running, next < addresses.Count, timeProvider, over.Token)
                    .ConfigureAwait(false);
                if (ended is null)
                {
                    continue;
                }

                running.Remove(ended);
                if (ended.IsCompletedSuccessfully)
                {
                    return await ended.ConfigureAwait(false);
                }

                problem = IsRefused(problem) ? problem : ended;
            }

            return await problem!.ConfigureAwait(false);
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
            foreach (Task<Socket> late in running)
            {
                _ = CloseAsync(late);
            }
        }
    }

    /// <summary>Returns the first attempt that ends; null if the next attempt is due first.</summary>
    private static async Task<Task<Socket>?> WaitAsync(
        List<Task<Socket>> running, bool hasNext, TimeProvider timeProvider, CancellationToken cancellationToken)
    {
        Task<Task<Socket>> any = Task.WhenAny(running);
        if (hasNext && !any.IsCompleted)
        {
            using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            Task headStart = Task.Delay(HeadStart, timeProvider, ended.Token);
            Task first = await Task.WhenAny(any, headStart).ConfigureAwait(false);
            await ended.CancelAsync().ConfigureAwait(false);
            if (first == headStart)
            {
                return null;
            }
        }

        return await any.ConfigureAwait(false);
    }

    private static bool IsRefused(Task? failed) =>
        failed?.Exception?.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused };

    /// <summary>Closes the connection of an attempt that lost the race.</summary>
    private static async Task CloseAsync(Task<Socket> late)
    {
        await ((Task)late).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (late.IsCompletedSuccessfully)
        {
            (await late.ConfigureAwait(false)).Dispose();
        }
    }
}
