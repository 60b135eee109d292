using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Starts and stops the schedules of one group on this node. Thread-safe.</summary>
internal sealed class ScheduleHost(NodeContext context, IGroup group, ScheduleSlots slots, ILogger logger)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ScheduleId, RunningSchedule> _running = [];
    private bool _closed;

    public IEnumerable<ScheduleStatus> Statuses
    {
        get
        {
            lock (_lock)
            {
                return [.. _running.Values.Select(schedule => schedule.Status)];
            }
        }
    }

    /// <summary>Starts a schedule, or updates it if it is running.</summary>
    /// <returns>Whether it has started.</returns>
    /// <exception cref="CallRefusedException">The node has reached its limit of schedules.</exception>
    public bool Start(ScheduleData data)
    {
        lock (_lock)
        {
            if (_closed)
            {
                return false;
            }

            if (_running.TryGetValue(data.Id, out RunningSchedule? running))
            {
                running.Update(data);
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
                _running.Add(data.Id, new RunningSchedule(context, group, data, logger));
                return true;
            }
            catch
            {
                slots.Return();
                throw;
            }
        }
    }

    /// <summary>Stops a schedule.</summary>
    /// <returns>Whether it was running.</returns>
    public bool Stop(ScheduleId id)
    {
        lock (_lock)
        {
            if (!_running.Remove(id, out RunningSchedule? schedule))
            {
                return false;
            }

            schedule.Dispose();
            slots.Return();
            return true;
        }
    }

    /// <summary>Starts no further run or schedule. Runs in progress continue until <see cref="Close"/>.</summary>
    public void Drain()
    {
        lock (_lock)
        {
            _closed = true;
            foreach (RunningSchedule schedule in _running.Values)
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
            foreach (RunningSchedule schedule in _running.Values)
            {
                schedule.Dispose();
                slots.Return();
            }

            _running.Clear();
        }
    }
}
