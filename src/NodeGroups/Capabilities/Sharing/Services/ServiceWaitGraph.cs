namespace NodeGroups;

/// <summary>Detects deadlocks among the group services on this node with a wait-for graph. Thread-safe.</summary>
/// <remarks>A service's setup callback or cleanup action can activate or remove another service and await the result.
/// If A waits for B while B waits for A, neither could finish.</remarks>
internal sealed class ServiceWaitGraph
{
    /// <summary>The maximum length of a chain of waiting services. Further services are ignored.</summary>
    public const int ChainLimit = 64;

    private readonly Lock _lock = new();
    private readonly List<(string Waiting, string For)> _waits = [];

    /// <summary>Returns a name that is unique among the services of all groups.</summary>
    public static string NameOf(GroupName group, string service) => $"{group}/{service}";

    /// <summary>Records that services wait, until the returned value is disposed.</summary>
    /// <param name="chain">Services of which each waits for the next, and the last for
    /// <paramref name="service"/>.</param>
    /// <param name="service">The service that is about to change.</param>
    /// <param name="isBusy">Whether another change of the service is running.</param>
    /// <returns>Null if the running change waits for a service in the chain, which would deadlock.</returns>
    public IDisposable? TryAdd(IReadOnlyList<string> chain, string service, bool isBusy)
    {
        (string Waiting, string For)[] waits = [.. chain.Zip(chain.Skip(1).Append(service))];
        lock (_lock)
        {
            if (isBusy && WaitsForAny(service, chain))
            {
                return null;
            }

            _waits.AddRange(waits);
        }

        return new Wait(this, waits);
    }

    private bool WaitsForAny(string service, IReadOnlyList<string> chain)
    {
        HashSet<string> seen = new(StringComparer.Ordinal) { service };
        Queue<string> next = new(seen);
        while (next.TryDequeue(out string? current))
        {
            if (chain.Contains(current))
            {
                return true;
            }

            foreach ((string waiting, string other) in _waits)
            {
                if (waiting == current && seen.Add(other))
                {
                    next.Enqueue(other);
                }
            }
        }

        return false;
    }

    private sealed class Wait(ServiceWaitGraph owner, (string Waiting, string For)[] waits) : IDisposable
    {
        public void Dispose()
        {
            lock (owner._lock)
            {
                foreach ((string, string) wait in waits)
                {
                    owner._waits.Remove(wait);
                }
            }
        }
    }
}
