using System.Net;

namespace NodeGroups.Transport;

/// <summary>Throttles the log entries about refused connections, with a <see cref="FailurePace"/> for each remote host
/// and reason. Thread-safe.</summary>
internal sealed class RefusalPace(TimeProvider time)
{
    private const int KeptLimit = 256;
    private readonly Lock _gate = new();
    private readonly Dictionary<(IPAddress Host, string Text), FailurePace> _paces = [];

    /// <summary>Records a refusal, and returns whether to log it.</summary>
    /// <param name="host">The remote host.</param>
    /// <param name="text">The reason. The number of suppressed log entries is appended.</param>
    public bool TryTake(IPAddress host, ref string text)
    {
        long now = time.GetTimestamp() / (time.TimestampFrequency / 1000);
        lock (_gate)
        {
            if (!_paces.TryGetValue((host, text), out FailurePace? pace))
            {
                if (_paces.Count >= KeptLimit)
                {
                    _paces.Clear();
                }

                pace = _paces[(host, text)] = new FailurePace();
            }

            bool isDue = pace.TryTake(now, out long suppressed);
            text += isDue && suppressed > 0
                ? $" Suppressed {suppressed} similar messages about connections from this host."
                : string.Empty;
            return isDue;
        }
    }
}
