namespace NodeGroups.Benchmarks.Carriers;

/// <summary>The sender or a receiver of a measurement, in this process or in another.</summary>
internal interface IParticipant
{
    /// <summary>Waits until it can reach a number of participants, itself included.</summary>
    Task OpenAsync(int participants, bool isSender);

    Task<Sent> SendAsync(Series series);

    /// <summary>Waits until it has received a number of messages since its start.</summary>
    Task<Received> ReceiveAsync(long total);

    Task<Usage> GetUsageAsync();
}

/// <summary>Messages to send, until their count or the time is reached.</summary>
/// <param name="Bytes">The size of each.</param>
/// <param name="Count">The most messages.</param>
/// <param name="Time">The longest time.</param>
/// <param name="Interval">The time from one to the next; zero for as many as fit.</param>
internal sealed record Series(int Bytes, long Count, TimeSpan Time, TimeSpan Interval = default);

/// <param name="Count">The messages of the series.</param>
/// <param name="Start">When the first was sent.</param>
/// <param name="LongestWait">The longest time that a send has taken.</param>
internal sealed record Sent(long Count, TimeSpan Start, TimeSpan LongestWait);

/// <param name="End">When the last message arrived.</param>
/// <param name="MedianMilliseconds">The median latency since the report before.</param>
internal sealed record Received(TimeSpan End, double MedianMilliseconds);

/// <summary>The totals of a participant since its start.</summary>
/// <param name="Processor">The processor time of its process.</param>
/// <param name="BytesSent">The bytes of its node's frames.</param>
/// <param name="FailedProbes">The probes of its node that got no answer in time.</param>
/// <param name="CompiledMethods">The methods that its process has compiled.</param>
internal sealed record Usage(TimeSpan Processor, long BytesSent, long FailedProbes, long CompiledMethods);
