using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;
using NodeGroups.Transport;
using NodeGroups.Values;

namespace NodeGroups;

/// <summary>Retries at startup while the port or the data folder is in use. Servers such as IIS start a new process
/// while its predecessor is still running.</summary>
/// <param name="limit">The total time for all waits of one startup; zero to fail at once.</param>
/// <param name="clock">The platform's clock, which runs even if the node's stands still.</param>
/// <param name="logger">The node's log.</param>
internal sealed class PredecessorWait(TimeSpan limit, TimeProvider clock, ILogger logger)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    private long? _started;

    private TimeSpan Left => limit - clock.GetElapsedTime(_started ??= clock.GetTimestamp());

    public async ValueTask<T> OpenAsync<T>(Func<ValueTask<T>> open, CancellationToken cancellationToken)
    {
        for (bool isFirst = true; ; isFirst = false)
        {
            try
            {
                return await open().ConfigureAwait(false);
            }
            catch (Exception exception) when (IsInUse(exception) && Left > TimeSpan.Zero)
            {
                if (isFirst)
                {
                    NodeLog.AwaitsPredecessor(logger, exception.Message, Math.Ceiling(Left.TotalSeconds));
                }
            }

            await Task.Delay(s_pause, clock, cancellationToken).ConfigureAwait(false);
        }
    }

    public static bool IsInUse(Exception exception) => exception is DataFolderException { IsInUse: true }
        or TransportException { InnerException: SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse } };
}
