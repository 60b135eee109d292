using System.Collections.Concurrent;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Caches the latest status of each member for cluster reports. Members are queried only when a report is
/// requested. Thread-safe.</summary>
internal sealed class MemberStatuses(NodeContext context)
{
    private const int ConcurrencyLimit = 100;

    /// <summary>How old a status may be before it is queried again.</summary>
    private static readonly TimeSpan s_refreshInterval = TimeSpan.FromSeconds(5);

    /// <summary>How long a reader waits for new statuses if the cache is empty or stale. Otherwise it gets the cached
    /// statuses at once.</summary>
    private static readonly TimeSpan s_waitTimeout = TimeSpan.FromSeconds(1);

    private static readonly CallOptions s_options = new() { Timeout = TimeSpan.FromSeconds(3) };

    private readonly TimeProvider _time = context.Options.TimeProvider;
    private readonly Lock _lock = new();
    private IReadOnlyDictionary<NodeId, MemberSample> _latest = new Dictionary<NodeId, MemberSample>();
    private ConcurrentDictionary<NodeId, MemberSample> _arriving = new();
    private Task? _reading;
    private long _latestAt;
    private long _readAt;

    /// <summary>Returns the latest status of the members that answered.</summary>
    public async ValueTask<IReadOnlyDictionary<NodeId, MemberSample>> GetAsync(CancellationToken cancellationToken)
    {
        Task reading = StartIfOld();
        if (_latest.Count == 0 || _time.GetElapsedTime(_latestAt) > 2 * s_refreshInterval)
        {
            await reading.WaitAsync(s_waitTimeout, _time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();

            // Return partial results, so that an unresponsive member does not hide the other responses.
            return _arriving.UnionBy(_latest, static sample => sample.Key).ToDictionary();
        }

        return _latest;
    }

    private Task StartIfOld()
    {
        lock (_lock)
        {
            if (_reading is null || (_reading.IsCompleted && _time.GetElapsedTime(_readAt) >= s_refreshInterval))
            {
                _readAt = _time.GetTimestamp();
                _arriving = new();
                _reading = Background.Run(ReadAsync);
            }

            return _reading;
        }
    }

    private async Task ReadAsync()
    {
        ConcurrentDictionary<NodeId, MemberSample> samples = _arriving;
        ParallelOptions limits = new()
        {
            MaxDegreeOfParallelism = ConcurrencyLimit,
            CancellationToken = context.Runtime.Stopped,
        };
        await Parallel.ForEachAsync(context.Node.All.View.Members, limits, async (member, cancellationToken) =>
        {
            long start = _time.GetTimestamp();
            try
            {
                NodeStatus status = await context
                    .CallAsync(member.ToPeer(), BuiltInMethods.Status, default, s_options, cancellationToken)
                    .ConfigureAwait(false);
                long end = _time.GetTimestamp();
                samples[member.Id] = new MemberSample(
                    status, end, _time.GetElapsedTime(start, end), _latest.GetValueOrDefault(member.Id)?.Status);
            }
            catch (Exception exception) when (exception is CallFailedException or ObjectDisposedException)
            {
                // The report shows the member without statistics.
            }
        }).ConfigureAwait(false);
        _latestAt = _time.GetTimestamp();
        _latest = samples;
    }
}

/// <summary>A member's status for the cluster report, with its previous status for computing rates.</summary>
/// <param name="Status">The status.</param>
/// <param name="At">The timestamp of its arrival.</param>
/// <param name="RoundTrip">The duration of the call that fetched the status.</param>
/// <param name="Before">The status from the previous round of queries; null if that round got none.</param>
internal sealed record MemberSample(NodeStatus Status, long At, TimeSpan RoundTrip, NodeStatus? Before)
{
    /// <summary>Returns a counter's growth per second since the previous status; null if there is none.</summary>
    public double? RateOf(Func<NodeTotals, long> total)
    {
        double seconds = Before is null ? 0 : (Status.Uptime - Before.Uptime).TotalSeconds;
        return seconds > 0 ? Math.Max(0, total(Status.Totals) - total(Before!.Totals)) / seconds : null;
    }
}
