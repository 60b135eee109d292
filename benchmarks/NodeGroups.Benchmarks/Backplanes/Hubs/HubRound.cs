using System.Diagnostics;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Measures one backplane once, in servers that have just started. The first server sends.</summary>
/// <param name="farm">The servers. The last is left frozen.</param>
/// <param name="duration">How long to send for each rate.</param>
/// <param name="messages">The number of messages for each time in warm servers.</param>
/// <param name="cancellationToken">Cancels the round.</param>
internal sealed class HubRound(Farm farm, TimeSpan duration, int messages, CancellationToken cancellationToken)
{
    private const int ColdMessages = 200;
    private const int ManySenders = 64;
    private const int WarmUpTurns = 4;

    /// <summary>The most messages that are sent and have not reached all clients: about 2 MiB. A server closes a client
    /// that is 8 MiB behind.</summary>
    private const int Window = 16_384;

    private readonly List<Figure> _figures = [];
    private IReadOnlyList<LoadClient> _clients = farm.Clients;

    public IReadOnlyList<Figure> Run()
    {
        MeasureDelay($"first {ColdMessages}", ColdMessages);

        WarmUp();
        MeasureRate($"{ManySenders} senders", ManySenders, duration);
        MeasureRate("one sender", 1, duration);
        MeasureDelay("warm", messages);
        MeasureOrder();
        if (!OperatingSystem.IsWindows())
        {
            farm.Servers[^1].Freeze();
            _clients = [.. _clients.SkipLast(1)];
            MeasureDelay("one frozen", (messages + 1) / 2);
            MeasureRate($"{ManySenders} senders, one frozen", ManySenders, 2 * duration);
        }

        return _figures;
    }

    /// <summary>Lets .NET optimize the code of floods and of single messages. Its compiler runs in each process, and
    /// competes with the load for the processors, so this takes several turns.</summary>
    private void WarmUp()
    {
        for (int turn = 0; turn < WarmUpTurns; turn++)
        {
            new Load(farm.Servers[0], _clients, ManySenders).Flood(Window, duration, cancellationToken);
            SendOneByOne(messages);
            Waiting.For(duration / 2, cancellationToken);
        }
    }

    private void MeasureDelay(string name, int count)
    {
        List<double> delays = SendOneByOne(count);
        _figures.Add(new Figure($"ms to a client, {name}, p50", delays.Median(), "N2"));
        _figures.Add(new Figure($"ms to a client, {name}, p99", delays.Percentile(0.99), "N2"));
    }

    /// <returns>The milliseconds that each message took to each client of another server.</returns>
    private List<double> SendOneByOne(int count)
    {
        Load load = new(farm.Servers[0], _clients);
        List<double> delays = [];
        for (int sent = 1; sent <= count; sent++)
        {
            load.AllowUpTo(sent);
            Waiting.Reach(load.CountReceived, sent, cancellationToken);
            delays.AddRange(load.Receptions.Skip(1).Select(static one => one.LastDelay.TotalMilliseconds));
        }

        load.Stop();
        return delays;
    }

    private void MeasureRate(string name, int senders, TimeSpan time)
    {
        long start = Stopwatch.GetTimestamp();
        int sent = new Load(farm.Servers[0], _clients, senders).Flood(Window, time, cancellationToken);
        double rate = sent / Stopwatch.GetElapsedTime(start).TotalSeconds;
        _figures.Add(new Figure($"messages a second, {name}", rate, "N0"));
    }

    private void MeasureOrder()
    {
        Load load = new(farm.Servers[0], _clients, alternates: true);
        int sent = load.Flood(Window, duration / 4, cancellationToken);
        double overtaken = load.Receptions.Skip(1).Average(static reception => reception.Overtaken);
        _figures.Add(new Figure("overtaken of 1,000", 1000 * overtaken / sent, "0.###"));
    }
}
