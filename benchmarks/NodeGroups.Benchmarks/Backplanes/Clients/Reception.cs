using System.Diagnostics;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>What one client has received of one load. One thread adds; others may read the count meanwhile.</summary>
internal sealed class Reception
{
    private bool[] _seen = new bool[1024];
    private int _highest = -1;
    private volatile int _count;

    /// <summary>Gets the number of different messages.</summary>
    public int Count => _count;

    /// <summary>Gets the number of messages that came after a later one.</summary>
    public int Overtaken { get; private set; }

    public int Repeated { get; private set; }

    /// <summary>Gets the time from the send of the last message to its arrival.</summary>
    public TimeSpan LastDelay { get; private set; }

    public void Add(LoadMessage message)
    {
        LastDelay = Stopwatch.GetElapsedTime(message.SentAt);
        if (message.Number >= _seen.Length)
        {
            Array.Resize(ref _seen, 2 * message.Number);
        }

        if (_seen[message.Number])
        {
            Repeated++;
            return;
        }

        _seen[message.Number] = true;
        Overtaken += message.Number < _highest ? 1 : 0;
        _highest = Math.Max(_highest, message.Number);
        _count++;
    }
}
