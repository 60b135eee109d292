namespace NodeGroups.Protocol.Membership;

/// <summary>Lets the nodes of a process probe at the same four moments of each interval. To wake the threads for a
/// probe costs more than the probe.</summary>
/// <param name="interval">The interval between probes.</param>
/// <param name="offset">See <see cref="MachineSettings.SharedClockOffset"/>.</param>
internal readonly struct ProbeBeat(TimeSpan interval, TimeSpan? offset)
{
    private const int Beats = 4;

    /// <summary>Gets the beat that is nearest to a time, so that probes are neither rarer nor more frequent.</summary>
    public MonotonicTime Nearest(MonotonicTime time)
    {
        long beat = interval.Ticks / Beats;
        return offset is not { } shift || beat == 0 || time.IsNever
            ? time
            : time + new TimeSpan((beat / 2) - (((time + shift).Ticks + (beat / 2)) % beat));
    }
}
