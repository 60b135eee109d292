using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Logs why the node cannot join: one warning for all seed nodes that it cannot reach. Later causes follow at
/// level Information, repetitions at level Debug. Thread-safe.</summary>
/// <param name="logger">The node's log.</param>
/// <param name="time">The clock.</param>
/// <param name="findProblem">Returns why the last dial to an address failed; null if it succeeded, or there was
/// none.</param>
internal sealed class JoinLog(ILogger logger, TimeProvider time, Func<NodeAddress, DialProblem?> findProblem)
{
    /// <summary>How long a log entry waits for the results of the other seed nodes: longer than a dial takes.</summary>
    private static readonly TimeSpan s_window = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly HashSet<NodeAddress> _seeds = [];

    /// <summary>The cause that was last logged for each seed node.</summary>
    private readonly Dictionary<NodeAddress, string> _written = [];
    private ITimer? _flushTimer;

    /// <summary>
    /// Records an attempt to join through a seed node. The first attempt only registers the seed node.
    /// </summary>
    public void Attempt(NodeAddress seed)
    {
        string name = seed.ToString();
        string? problem;
        lock (_lock)
        {
            problem = _seeds.Add(seed) ? null : FindProblem(seed);
            if (problem is not null && _written.GetValueOrDefault(seed) != problem)
            {
                if (_seeds.All(other => findProblem(other) is not null))
                {
                    Write();
                }
                else
                {
                    _flushTimer ??= time.CreateTimer(
                        static log => ((JoinLog)log!).Flush(), this, s_window, Timeout.InfiniteTimeSpan);
                }

                return;
            }
        }

        if (problem is null)
        {
            NodeLog.JoinAttempt(logger, name);
        }
        else
        {
            NodeLog.JoinRepeated(logger, LogLevel.Debug, name, problem);
        }
    }

    /// <summary>Logs the seed nodes that refused this node, after it has started a cluster of its own.</summary>
    public void StartedAlone(IReadOnlyList<ConnectionRefusal> refusals)
    {
        lock (_lock)
        {
            _seeds.RemoveWhere(seed => !refusals.Any(refusal => refusal.Peer == seed.ToString()));
            Write();
            Joined();
        }
    }

    /// <summary>Forgets all attempts, as the node has joined.</summary>
    public void Joined()
    {
        lock (_lock)
        {
            _seeds.Clear();
            _written.Clear();
            _flushTimer?.Dispose();
            _flushTimer = null;
        }
    }

    /// <summary>Writes the pending log entry.</summary>
    public void Flush()
    {
        lock (_lock)
        {
            if (_flushTimer is not null)
            {
                Write();
            }
        }
    }

    /// <summary>Writes one log entry with all causes that have not been logged yet.</summary>
    private void Write()
    {
        _flushTimer?.Dispose();
        _flushTimer = null;
        LogLevel level = _written.Count == 0 ? LogLevel.Warning : LogLevel.Information;
        List<(string Seeds, string Problem)> causes = [];
        foreach (IGrouping<string?, NodeAddress> cause in _seeds.GroupBy(FindProblem))
        {
            NodeAddress[] seeds = [.. cause.Where(seed => _written.GetValueOrDefault(seed) != cause.Key)];
            if (cause.Key is { } problem && seeds.Length > 0)
            {
                causes.Add((string.Join(", ", seeds), problem));
                Array.ForEach(seeds, seed => _written[seed] = problem);
            }
        }

        if (causes is [var first, .. var others])
        {
            string problems = string.Join(' ', [first.Problem, .. others.Select(one => $"{one.Seeds}: {one.Problem}")]);
            NodeLog.JoinRepeated(logger, level, first.Seeds, problems);
        }
    }

    /// <summary>Returns why a seed node cannot be reached; null if it is this node.</summary>
    private string? FindProblem(NodeAddress seed) =>
        findProblem(seed) is { Signal: not PeerSignal.Self } problem ? problem.Text : null;
}
