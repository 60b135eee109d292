using System.Diagnostics;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Measures one backplane once with many clients. The first server sends to a group of them all.</summary>
/// <param name="farm">The servers, which have just started.</param>
/// <param name="clients">The number of clients of all servers together.</param>
/// <param name="duration">How long to send for each figure.</param>
/// <param name="cancellationToken">Cancels the round.</param>
internal sealed class ClientsRound(Farm farm, int clients, TimeSpan duration, CancellationToken cancellationToken)
{
    private const int ManyAtATime = 64;
    private const int WarmUpTurns = 2;

    public IReadOnlyList<Figure> Run()
    {
        // What a server allocates for its first message is not the cost of a connection.
        Send(atATime: 1, TimeSpan.Zero);
        double heapBefore = MeasureHeapKiB();
        int added = clients - farm.Clients.Count;
        farm.AddClients(added);
        double heapOfIdle = MeasureHeapKiB() - heapBefore;

        for (int turn = 0; turn < WarmUpTurns; turn++)
        {
            Send(ManyAtATime, duration);
            Send(atATime: 1, duration);
        }

        // Messages that follow each other closely share a write to the socket, so a single one costs more.
        Deliveries single = Send(atATime: 1, duration);
        Deliveries many = Send(ManyAtATime, duration);
        double heapAfterLoad = MeasureHeapKiB() - heapBefore;
        return
        [
            new Figure($"deliveries a second, {ManyAtATime} at a time", many.PerSecond, "N0"),
            new Figure($"CPU µs a delivery, {ManyAtATime} at a time", many.ProcessorMicrosecondsEach, "N2"),
            new Figure("CPU µs a delivery, one at a time", single.ProcessorMicrosecondsEach, "N2"),
            new Figure("heap KiB a connection, before the load", heapOfIdle / added, "N1"),
            new Figure("heap KiB a connection, after the load", heapAfterLoad / added, "N1"),
        ];
    }

    /// <summary>Sends for a time, and checks that every client gets every message once.</summary>
    private Deliveries Send(int atATime, TimeSpan time)
    {
        // A send through Redis awaits its answer. With a sender for each message, that does not limit the rate.
        Load load = new(farm.Servers[0], farm.Clients, senders: atATime);
        double processorBefore = MeasureProcessorMicroseconds();
        long start = Stopwatch.GetTimestamp();
        long count = (long)load.Flood(window: atATime, time, cancellationToken) * farm.Clients.Count;
        TimeSpan elapsed = Stopwatch.GetElapsedTime(start);
        double processor = MeasureProcessorMicroseconds() - processorBefore;
        if (load.Receptions.Any(static reception => reception.Repeated > 0))
        {
            throw new InvalidDataException("A client has received a message twice.");
        }

        return new Deliveries(count / elapsed.TotalSeconds, processor / count);
    }

    private double MeasureHeapKiB() => farm.Servers.Sum(static server => server.MeasureHeap()) / 1024.0;

    private double MeasureProcessorMicroseconds() =>
        farm.Servers.Sum(static server => server.MeasureProcessorTime().TotalMicroseconds);

    private readonly record struct Deliveries(double PerSecond, double ProcessorMicrosecondsEach);
}
