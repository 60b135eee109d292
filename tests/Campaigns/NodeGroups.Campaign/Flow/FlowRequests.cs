using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Requests that arrive at a fixed rate and publish, as in a web application. It measures their time and their frames.</summary>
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

    public async Task RunAsync(IGroup group, double rate)
    {
        FlowMessages.Source source = messages.AddSource(group, isLight: false);
        TimeSpan start = cluster.Elapsed;
        int count = (int)(rate * given.Seconds);
        Totals atStart = ReadTotals();
        Totals beforeEnd = atStart;
        List<Task> requests = [];
        while (requests.Count < count)
        {
            if (count - requests.Count == (int)(rate * LastSeconds))
            {
                beforeEnd = ReadTotals();
            }

            requests.Add(ServeAsync(source));
            TimeSpan pause = start + TimeSpan.FromSeconds(requests.Count / rate) - cluster.Elapsed;
            if (pause > TimeSpan.Zero)
            {
                await cluster.DelayAsync(pause);
            }
        }

        await Task.WhenAll(requests);
        Frames = CountFramesSince(atStart);
        FramesAfter = CountFramesSince(beforeEnd);
    }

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
