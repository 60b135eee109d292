namespace NodeGroups.Runtime;

/// <summary>Decides whether the responsive members have enough capacity to take over the load of slow members.
/// Thread-safe.</summary>
/// <remarks>
/// Load is the usual cause of slowness, so moving it to too few members would only move the overload. Slow members are
/// therefore avoided only if at least two thirds of all members are responsive.
/// <para>If too few are responsive and several are slow, no slow member is avoided for the next minute. The service
/// discovery package also compiles this file.</para>
/// </remarks>
/// <typeparam name="TService">Identifies the members that share a load.</typeparam>
internal sealed class SpareCapacity<TService>
    where TService : notnull
{
    /// <summary>Hysteresis: overloaded members recover one by one, and avoiding the last would overload the others
    /// again.</summary>
    private const int HoldSeconds = 60;

    private readonly Lock _lock = new();
    private readonly Dictionary<TService, TimeSpan> _holdEnds = [];

    /// <summary>Records the state of a service, and returns whether its responsive members may get all its
    /// load.</summary>
    /// <param name="service">The service.</param>
    /// <param name="responsive">The number of members that would remain.</param>
    /// <param name="slow">The number that would be avoided.</param>
    /// <param name="all">The number of all members, including members that are avoided anyway.</param>
    /// <param name="now">A monotonic time.</param>
    public bool TryAvoidSlow(TService service, int responsive, int slow, int all, TimeSpan now)
    {
        bool suffices = 3 * responsive >= 2 * all;
        lock (_lock)
        {
            foreach ((TService held, TimeSpan end) in _holdEnds)
            {
                if (end <= now)
                {
                    _holdEnds.Remove(held);
                }
            }

            if (!suffices && slow > 1)
            {
                _holdEnds[service] = now + TimeSpan.FromSeconds(HoldSeconds);
            }

            return suffices && !_holdEnds.ContainsKey(service);
        }
    }
}
