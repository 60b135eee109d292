using System.Globalization;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace NodeGroups.Trials;

/// <summary>A simulated cluster that runs for many days, each with the same faults at other moments, under all
/// invariants. After each day all nodes must see each other, and every message and call must arrive.</summary>
/// <remarks>One half of the nodes runs from the first day to the last: their tables show growth over time. The last
/// quarter of each day has no faults, so that the tables are measured without entries that expire in minutes.</remarks>
internal sealed class LongRun : IDisposable
{
    private static readonly TimeSpan WholeLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan CheckLimit = TimeSpan.FromSeconds(30);
    private readonly LongRunOptions _options;
    private readonly Simulation.Simulation _simulation;
    private readonly SimulatedNode[] _nodes;
    private readonly DayOfFaults _faults;

    private LongRun(LongRunOptions options)
    {
        _options = options;
        _simulation = new Simulation.Simulation(options.Seed, new SimulationOptions
        {
            Membership = new MembershipSettings { TombstoneRetention = options.Day },
            ReceivedRumorsLimit = 1,
            UseRuns = true,
            ReplayHint = string.Create(
                CultureInfo.InvariantCulture,
                $"long-run --days {options.Days} --nodes {options.Nodes} --seed {options.Seed}"),
        });
        _nodes = [.. Enumerable.Range(0, options.Nodes).Select(i => _simulation.AddNode($"n{i}"))];
        foreach (SimulatedNode node in _nodes)
        {
            node.Handle("echo", static argument => argument);
        }

        _faults = new DayOfFaults(_simulation, _nodes);
    }

    /// <summary>Runs all days.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="onDay">Called after each day with its number.</param>
    /// <returns>The results.</returns>
    /// <exception cref="InvariantViolationException">An invariant does not hold.</exception>
    /// <exception cref="SimulationTimeoutException">The nodes did not see each other after a day, or a message or a
    /// call did not arrive.</exception>
    public static LongRunResult Run(LongRunOptions options, Action<int>? onDay = null)
    {
        using LongRun run = new(options);
        SortedDictionary<string, int> first = [];
        for (int day = 1; day <= options.Days; day++)
        {
            run.RunDay();
            first = day == 1 ? run.Measure() : first;
            onDay?.Invoke(day);
        }

        SortedDictionary<string, int> last = run.Measure();
        return new LongRunResult(
            [.. last.Select(table => new TableGrowth(table.Key, first[table.Key], table.Value, options.Nodes))],
            run._simulation.Coverage,
            run._simulation.EventCount);
    }

    public void Dispose() => _simulation.Dispose();

    private void RunDay()
    {
        MonotonicTime end = _simulation.Now + _options.Day;
        TimeSpan busy = _options.Day * 0.7;
        _faults.Plan(busy);
        _simulation.Run(DayOfFaults.TimeFor(busy));
        _faults.End();
        _simulation.RunUntil(IsWhole, WholeLimit);
        CheckMessages();
        CheckCalls();
        _simulation.Run(end - _simulation.Now);
    }

    private bool IsWhole()
    {
        NodeId[] running = [.. _simulation.Nodes.Where(node => node.IsRunning).Select(node => node.Id).Order()];
        return running.Length == _nodes.Length
            && Array.TrueForAll(
                _nodes, node => node.All.View.Members.Select(member => member.Id).SequenceEqual(running));
    }

    private void CheckMessages()
    {
        long[] before = [.. _nodes.Select(node => node.All.ReceivedCount)];
        foreach (SimulatedNode node in _nodes)
        {
            node.All.Gossip("check", "the end of a day");
        }

        _simulation.RunUntil(
            () => _nodes.Select((node, i) => node.All.ReceivedCount - before[i]).All(count => count >= _nodes.Length),
            CheckLimit);
    }

    private void CheckCalls()
    {
        SimulatedCall[] calls =
            [.. _nodes.Select((node, i) => node.Call(_nodes[(i + 1) % _nodes.Length], "echo", new byte[1]))];
        _simulation.RunUntil(
            () => Array.TrueForAll(calls, call => call.IsCompleted && call.Result == CallResult.Replied), CheckLimit);
    }

    /// <summary>Gets the entries of each table at the node that has most of them.</summary>
    private SortedDictionary<string, int> Measure()
    {
        SortedDictionary<string, int> largest = new(StringComparer.Ordinal);
        foreach ((string table, int count) in _nodes.SelectMany(node => node.TableSizes))
        {
            largest[table] = Math.Max(largest.GetValueOrDefault(table), count);
        }

        return largest;
    }
}
