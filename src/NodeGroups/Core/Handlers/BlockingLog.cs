using Microsoft.Extensions.Logging;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Names handlers that block threads of the pool, at most every ten seconds.</summary>
internal sealed class BlockingLog(ILogger logger, TimeProvider time)
{
    private readonly RateLimit _limit = new(time, limit: 1, TimeSpan.FromSeconds(10));

    /// <summary>Returns how many invocations have held a thread since the last call, and names the handler that has
    /// held most. For one thread.</summary>
    public int Count(HandlerRun[] active)
    {
        HandlerRun[] blocking = [.. active.Where(static run => run.Scope.StillHoldsThread())];
        if (blocking.Length > 0 && _limit.TryAcquire())
        {
            (string method, int threads) =
                blocking.CountBy(static run => run.Context.Method).MaxBy(static method => method.Value);

            // On the pool, as what writes log lines may block, too.
            _ = Task.Run(() => CallLog.HandlerBlocks(logger, method, threads));
        }

        return blocking.Length;
    }
}
