using System.Collections.Concurrent;
using NodeGroups;

namespace Cluster.Nodes;

/// <summary>
/// Records when one node received each rumor of a group, on the monotonic clock that all processes of a machine share.
/// One handler writes, and any thread may read.
/// </summary>
internal sealed class RumorLog
{
    private readonly ConcurrentDictionary<int, TaskCompletionSource<long>> _rumors = new();
    private readonly Dictionary<NodeId, int> _highest = [];
    private int _duplicates;
    private int _outOfOrder;

    public DeliveryFaults Faults => new(Volatile.Read(ref _duplicates), Volatile.Read(ref _outOfOrder));

    public void Note(NodeId origin, int rumor, long stamp)
    {
        if (rumor < _highest.GetValueOrDefault(origin))
        {
            Interlocked.Increment(ref _outOfOrder);
        }
        else
        {
            _highest[origin] = rumor;
        }

        if (!Of(rumor).TrySetResult(stamp))
        {
            Interlocked.Increment(ref _duplicates);
        }
    }

    /// <summary>Waits for a rumor, and returns the timestamp of its delivery.</summary>
    public Task<long> WaitAsync(int rumor, CancellationToken cancellationToken) =>
        Of(rumor).Task.WaitAsync(cancellationToken);

    private TaskCompletionSource<long> Of(int rumor) => _rumors.GetOrAdd(
        rumor, static _ => new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously));
}
