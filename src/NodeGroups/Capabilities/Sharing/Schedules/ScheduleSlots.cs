namespace NodeGroups;

/// <summary>Limits how many schedules run on a node, over all groups. Thread-safe.</summary>
internal sealed class ScheduleSlots(int limit)
{
    private int _taken;

    public int Limit => limit;

    public bool TryTake()
    {
        if (Interlocked.Increment(ref _taken) <= limit)
        {
            return true;
        }

        Interlocked.Decrement(ref _taken);
        return false;
    }

    public void Return() => Interlocked.Decrement(ref _taken);
}
