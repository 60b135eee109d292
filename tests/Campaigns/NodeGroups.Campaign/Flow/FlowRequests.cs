using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Requests that arrive at fixed times and publish, as in a web application. It measures their time and their
/// frames.</summary>
internal sealed class FlowRequests(TestCluster cluster, FlowCase given, FlowMessages messages)
{
    private const int LastSeconds = 10;

    public int Published { get; private set; }

    /// <summary>Gets the longest request, in seconds.</summary>
    public double LongestWait { get; private set; }

    /// <inheritdoc cref="FlowScore.Frames"/>
    public double Frames { get; private set; }

    /// <inheritdoc cref="FlowScore.FramesAfter"/>
    public double FramesAfter { get; private set; }

    private int HealthyHosts => given.Hosts - given.DegradedHosts;

    /// <summary>Serves the requests, which publish in each of the groups in turn.</summary>
    public async Task RunAsync(IGroup[] groups, double rate)
    {
        FlowMessages.Source[] sources = Array.ConvertAll(groups, group => messages.AddSource(group, isLight: false));
        TimeSpan start = cluster.Elapsed;
        Totals atStart = ReadTotals();
        Totals? beforeEnd = null;
        List<Task> requests = [];
        foreach (double arrival in given.ListArrivals(rate))
        {
            await WaitUntilAsync(start + TimeSpan.FromSeconds(arrival));
            if (arrival >= given.Seconds - LastSeconds)
            {
                beforeEnd ??= ReadTotals();
            }

            requests.Add(ServeAsync(sources[requests.Count % sources.Length]));
        }

        await WaitUntilAsync(start + TimeSpan.FromSeconds(given.Seconds));
        await Task.WhenAll(requests);
        Frames = CountFramesSince(atStart);
        FramesAfter = CountFramesSince(beforeEnd ?? atStart);
    }

    private Task WaitUntilAsync(TimeSpan time) =>
        time > cluster.Elapsed ? cluster.DelayAsync(time - cluster.Elapsed) : Task.CompletedTask;

    private async Task ServeAsync(FlowMessages.Source source)
    {
        TimeSpan start = cluster.Elapsed;
        for (int i = 0; i < given.MessagesPerRequest; i++)
        {
            Published++;
            await messages.PublishAsync(source, given.Bytes);
        }

        LongestWait = Math.Max(LongestWait, (cluster.Elapsed - start).TotalSeconds);
    }

    private Totals ReadTotals() => new(cluster.Hosts.Take(HealthyHosts).Sum(static host => host.Node.GetStatus().Totals.MessagesSent), Published);

    private double CountFramesSince(Totals before) =>
        (double)(ReadTotals().Frames - before.Frames) / (Published - before.Published) / Math.Max(1, HealthyHosts - 1);

    private readonly record struct Totals(long Frames, int Published);
}
