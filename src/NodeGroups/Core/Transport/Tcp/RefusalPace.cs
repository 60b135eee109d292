using System.Net;

namespace NodeGroups.Transport;

/// <summary>Decides which refused connections deserve a log line: of each remote host and reason the first, then ever
/// fewer. Thread-safe.</summary>
internal sealed class RefusalPace(TimeProvider time)
{
    private const int KeptLimit = 256;
    private readonly Lock _gate = new();
    private readonly Dictionary<(IPAddress Host, string Text), FailurePace> _paces = [];

    /// <summary>Takes the line that is due.</summary>
    /// <param name="host">The remote host.</param>
    /// <param name="text">The reason. The number of such refusals since the last line is added.</param>
    /// <returns>False if no line is due.</returns>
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
