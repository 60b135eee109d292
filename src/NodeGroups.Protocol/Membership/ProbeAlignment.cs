namespace NodeGroups.Protocol.Membership;

/// <summary>Aligns the probes of all nodes in one process to the same four moments of each interval, because waking the
/// threads for a probe costs more than the probe itself.</summary>
/// <param name="interval">The interval between probes.</param>
/// <param name="offset">The offset from this node's time to the clock that the nodes share; null disables the
/// alignment.</param>
internal readonly struct ProbeAlignment(TimeSpan interval, TimeSpan? offset)
{
    private const int Beats = 4;

    /// <summary>Rounds a time to the nearest shared moment, which leaves the average rate of probes
    /// unchanged.</summary>
    public MonotonicTime Nearest(MonotonicTime time)
    {
        long beat = interval.Ticks / Beats;
        return offset is not { } shift || beat == 0 || time.IsNever
            ? time
            : time + new TimeSpan((beat / 2) - (((time + shift).Ticks + (beat / 2)) % beat));
    }
}
