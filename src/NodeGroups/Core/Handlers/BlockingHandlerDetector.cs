using Microsoft.Extensions.Logging;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Detects handlers that block thread pool threads, and logs the handler that blocks the most, at most every
/// ten seconds.</summary>
internal sealed class BlockingHandlerDetector(ILogger logger, TimeProvider time)
{
    private readonly RateLimit _limit = new(time, limit: 1, TimeSpan.FromSeconds(10));

    /// <summary>Returns how many invocations have held a thread since the previous check, and logs the handler that has
    /// held the most. Only one thread may call it.</summary>
    public int Count(HandlerRun[] active)
    {
        HandlerRun[] blocking = [.. active.Where(static run => run.Scope.StillHoldsThread())];
        if (blocking.Length > 0 && _limit.TryAcquire())
        {
            (string method, int threads) =
                blocking.CountBy(static run => run.Context.Method).MaxBy(static method => method.Value);

            // Logged on the thread pool, because a logging provider may block too.
            _ = Task.Run(() => CallLog.HandlerBlocks(logger, method, threads));
        }

        return blocking.Length;
    }
}
