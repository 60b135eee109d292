using System.Net;

namespace NodeGroups.Transport;

/// <summary>Throttles the log entries about refused connections, with a <see cref="FailureLogThrottle"/> for each
/// remote host and reason. Thread-safe.</summary>
internal sealed class RefusalLogThrottle(TimeProvider time)
{
    private const int KeptLimit = 256;
    private readonly Lock _gate = new();
    private readonly Dictionary<(IPAddress Host, string Text), FailureLogThrottle> _throttles = [];

    /// <summary>Records a refusal, and returns whether to log it.</summary>
    /// <param name="host">The remote host.</param>
    /// <param name="text">The reason. The number of suppressed log entries is appended.</param>
    public bool ShouldLog(IPAddress host, ref string text)
    {
        long now = time.GetTimestamp() / (time.TimestampFrequency / 1000);
        lock (_gate)
        {
            if (!_throttles.TryGetValue((host, text), out FailureLogThrottle? throttle))
            {
                if (_throttles.Count >= KeptLimit)
                {
                    _throttles.Clear();
                }

                throttle = _throttles[(host, text)] = new FailureLogThrottle();
            }

            bool isDue = throttle.ShouldLog(now, out long suppressed);
            text += isDue && suppressed > 0
                ? $" Suppressed {suppressed} similar messages about connections from this host."
                : string.Empty;
            return isDue;
        }
    }
}
