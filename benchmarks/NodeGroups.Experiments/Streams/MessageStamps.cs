using System.Collections.Concurrent;
using System.Diagnostics;

namespace NodeGroups.Experiments;

/// <summary>Time stamps of a sample of one publisher's messages. The processes of a machine share that clock.</summary>
/// <param name="step">The distance between the numbers of two sampled messages.</param>
internal sealed class MessageStamps(int step)
{
    private readonly ConcurrentDictionary<int, long> _stamps = [];

    public void Record(int number)
    {
        if (number % step == 0)
        {
            _stamps[number] = Stopwatch.GetTimestamp();
        }
    }

    /// <summary>Returns the stamps by the numbers of their messages.</summary>
    public Dictionary<int, long> Copy() => new(_stamps.ToArray());
}
