using System.Diagnostics;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Carriers;

/// <summary>The participants of a measurement. The first one sends to all others.</summary>
/// <param name="participants">The participants.</param>
/// <param name="freezeLast">Stops the process of the last one, which keeps its connections.</param>
internal sealed class Party(IEnumerable<IParticipant> participants, Action freezeLast)
{
    private readonly List<IParticipant> _running = [.. participants];
    private long _sent;

    /// <summary>Gets the number of participants that run.</summary>
    public int Count => _running.Count;

    /// <summary>Starts a process for each participant, on loopback or on the hosts of a network, and ends them after
    /// the measurement.</summary>
    public static async Task<T> RunInProcessesAsync<T>(
        int count, ParticipantSetup setup, HostNetwork? network, Func<Party, Task<T>> measure, CancellationToken token)
    {
        List<ParticipantProcess> processes = [];
        try
        {
            setup = setup with { Contact = await StartAsync(0) };
            foreach (int[] hosts in Enumerable.Range(1, count - 1).Chunk(Environment.ProcessorCount))
            {
                await Task.WhenAll(hosts.Select(StartAsync));
            }

            return await measure(new Party(processes, processes[^1].Freeze));
        }
        finally
        {
            processes.ForEach(static process => process.Dispose());
        }

        Task<string> StartAsync(int host)
        {
            ProcessStartInfo start = SelfStart.Create(ParticipantCommand.Name);
            network?.Place(start, host);
            processes.Add(new ParticipantProcess(new RunningProgram(start), token));
            return processes[^1].SetUpAsync(network is null
                ? setup
                : setup with { Host = HostNetwork.AddressOf(host), Zone = setup.HasZones ? network.SiteOf(host) : null });
        }
    }

    public Task OpenAsync() => Task.WhenAll(_running.Select((one, i) => one.OpenAsync(_running.Count, i == 0)));

    /// <summary>Stops a receiver, which no longer counts.</summary>
    public void FreezeOne()
    {
        freezeLast();
        _running.RemoveAt(_running.Count - 1);
    }

    /// <summary>Sends messages, and waits until all running receivers have them.</summary>
    public async Task<Passage> CarryAsync(Series series)
    {
        Sent sent = await _running[0].SendAsync(series);
        _sent += sent.Count;
        Received[] received = await Task.WhenAll(_running.Skip(1).Select(one => one.ReceiveAsync(_sent)));
        return new Passage(
            sent.Count,
            received.Max(static one => one.End) - sent.Start,
            received.Average(static one => one.MedianMilliseconds),
            sent.LongestWait);
    }

    /// <summary>Sums the usage of the running participants.</summary>
    public async Task<Usage> GetUsageAsync()
    {
        Usage[] all = await Task.WhenAll(_running.Select(static one => one.GetUsageAsync()));
        return new Usage(
            TimeSpan.FromTicks(all.Sum(static one => one.Processor.Ticks)),
            all.Sum(static one => one.BytesSent),
            all.Sum(static one => one.FailedProbes),
            all.Sum(static one => one.CompiledMethods));
    }
}

/// <summary>How a series of messages has reached all receivers.</summary>
/// <param name="Count">The number of messages.</param>
/// <param name="Time">The time from the first send to the last arrival.</param>
/// <param name="LatencyMilliseconds">The mean of the receivers' median latencies.</param>
/// <param name="LongestWait">The longest time that a send has taken.</param>
internal sealed record Passage(long Count, TimeSpan Time, double LatencyMilliseconds, TimeSpan LongestWait);
