using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Starts and stops the schedules of one group on this node. Thread-safe.</summary>
/// <remarks>Equal schedules share one <see cref="RunningSchedule"/> and one slot.</remarks>
internal sealed class ScheduleHost(NodeContext context, IGroup group, ScheduleSlots slots, ILogger logger)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ScheduleId, RunningSchedule> _running = [];
    private readonly List<RunningSchedule> _distinct = [];
    private bool _closed;

    public IEnumerable<ScheduleStatus> Statuses
    {
        get
        {
            lock (_lock)
            {
                return [.. _running.Select(static one => one.Value.GetStatus(one.Key))];
            }
        }
    }

    /// <summary>Gets the running schedules, with one item for all that are equal.</summary>
    public IReadOnlyList<RunningSchedule> Distinct
    {
        get
        {
            lock (_lock)
            {
                return [.. _distinct];
            }
        }
    }

    /// <summary>Gets whether no further run starts, because the node is shutting down or has left the group.</summary>
    public bool IsClosed
    {
        get
        {
            lock (_lock)
            {
                return _closed;
            }
        }
    }

    /// <summary>Finds the runs that a schedule shares, or would share, with equal schedules.</summary>
    public RunningSchedule? FindEqual(ScheduleData data)
    {
        lock (_lock)
        {
            return data.Id.Variant == 0 ? null : _distinct.Find(schedule => schedule.SharesRunsWith(data));
        }
    }

    /// <summary>Starts a schedule, or updates it if it is running.</summary>
    /// <returns>Whether it has started.</returns>
    /// <exception cref="CallRefusedException">The node has reached its limit of schedules.</exception>
    public bool Start(ScheduleData data)
    {
        lock (_lock)
        {
            if (_running.TryGetValue(data.Id, out RunningSchedule? running))
            {
                running.Update(data);
                return false;
            }

            if (FindEqual(data) is { } equal)
            {
                _running.Add(data.Id, equal);
                equal.Add(data.Id);
                equal.Update(data);
                return true;
            }

            if (_closed)
            {
                return false;
            }

            if (!slots.TryTake())
            {
                throw new CallRefusedException(
                    CallResult.Refused,
                    $"The member has reached its limit of {slots.Limit} schedules. Cancel some schedules, or raise "
                    + "ScheduleLimit on that member.");
            }

            try
            {
                RunningSchedule started = new(context, group, data, logger);
                _running.Add(data.Id, started);
                _distinct.Add(started);
                return true;
            }
            catch
            {
                slots.Return();
                throw;
            }
        }
    }

    /// <summary>Stops a schedule. Its runs continue if an equal schedule remains.</summary>
    /// <returns>Whether it was running.</returns>
    public bool Stop(ScheduleId id)
    {
        lock (_lock)
        {
            if (!_running.Remove(id, out RunningSchedule? schedule))
            {
                return false;
            }

            if (schedule.TryRemove(id))
            {
                return true;
            }

            schedule.Dispose();
            slots.Return();
            _distinct.Remove(schedule);
            return true;
        }
    }

    /// <summary>Starts no further run or schedule. Runs in progress continue until <see cref="Close"/>.</summary>
    public void Drain()
    {
        lock (_lock)
        {
            _closed = true;
            foreach (RunningSchedule schedule in _distinct)
            {
                schedule.Drain();
            }
        }
    }

    /// <summary>Stops all schedules and cancels their runs; no other can start.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _closed = true;
            foreach (RunningSchedule schedule in _distinct)
            {
                schedule.Dispose();
                slots.Return();
            }

            _running.Clear();
            _distinct.Clear();
        }
    }
}
