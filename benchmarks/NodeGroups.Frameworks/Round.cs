using System.Diagnostics;
using NodeGroups.Benchmarks;
using NodeGroups.Benchmarks.Backplanes;

namespace NodeGroups.Frameworks;

/// <summary>One turn of one framework.</summary>
/// <param name="start">Starts a cluster, given whether its timers are short.</param>
/// <param name="longestWarmUp">The time after which the measurement begins, even if the processes still compile.</param>
internal sealed class Round(Func<bool, MemberProcesses> start, TimeSpan longestWarmUp)
{
    private const int TimedMessages = 200;

    /// <summary>Akka.NET and Orleans do not slow a publisher down, so it waits for the receivers after each burst.</summary>
    private const int Burst = 5000;
    private const int Callers = 64;

    public async Task<List<Figure>> RunAsync()
    {
        List<Figure> figures = [];
        using (MemberProcesses cluster = start(false))
        {
            figures.Add(new("start until all know each other, s", await cluster.AwaitAgreementAsync(), "N1"));
            await AwaitSubscriptionsAsync(cluster);
            await WarmUpAsync(cluster);
            figures.Add(new("one message to the last member, ms", await MeasureLatencyAsync(cluster), "N2"));
            figures.Add(new("messages to all in a second", await MeasureBurstsAsync(cluster, seconds: 5), "N0"));
            figures.Add(new("one call, ms", (await cluster.OrderFirstAsync("call", 1))[1], "N3"));
            figures.Add(new($"calls in a second, {Callers} callers", (await cluster.OrderFirstAsync("call", Callers))[0], "N0"));
            figures.Add(new("resident memory of a member, MiB", cluster.MeanMebibytes, "N0"));
            figures.AddRange(await MeasureFailuresAsync(cluster, "default timers"));
        }

        using (MemberProcesses cluster = start(true))
        {
            await cluster.AwaitAgreementAsync();
            await AwaitSubscriptionsAsync(cluster);

            // A detector that learns from heartbeats needs some.
            await MeasureLatencyAsync(cluster);
            figures.AddRange(await MeasureFailuresAsync(cluster, "short timers"));
        }

        return figures;
    }

    /// <summary>The subscriptions of Akka.NET take some seconds to spread.</summary>
    private static async Task AwaitSubscriptionsAsync(MemberProcesses cluster)
    {
        for (int attempt = 0; attempt < 10; attempt++)
        {
            if (await TrySendAsync(cluster, "publish", count: 1))
            {
                return;
            }
        }

        throw new TimeoutException("No message has reached all members.");
    }

    private static async Task<bool> TrySendAsync(MemberProcesses cluster, string order, int count)
    {
        await cluster.OrderOthersAsync("reset");
        await cluster.OrderFirstAsync(order, count);
        return Array.TrueForAll(await cluster.OrderOthersAsync("await-messages", count), static answer => answer is [1]);
    }

    private static async Task SendAsync(MemberProcesses cluster, string order, int count)
    {
        if (!await TrySendAsync(cluster, order, count))
        {
            throw new TimeoutException($"Some of {count} messages have not arrived.");
        }
    }

    private static async Task<double> MeasureLatencyAsync(MemberProcesses cluster)
    {
        await SendAsync(cluster, "publish-timed", TimedMessages);
        double[][] byMember = await cluster.OrderOthersAsync("latencies");
        return Enumerable.Range(0, TimedMessages).Select(message => byMember.Max(latencies => latencies[message])).Median();
    }

    private static async Task<double> MeasureBurstsAsync(MemberProcesses cluster, int seconds)
    {
        Stopwatch time = Stopwatch.StartNew();
        int messages = 0;
        for (; time.Elapsed.TotalSeconds < seconds; messages += Burst)
        {
            await SendAsync(cluster, "publish", Burst);
        }

        return messages / time.Elapsed.TotalSeconds;
    }

    private static async Task<Figure[]> MeasureFailuresAsync(MemberProcesses cluster, string timers) =>
    [
        new($"{timers}: all notice a kill, s", await cluster.LoseMemberAsync(static member => member.Kill()), "N1"),
        new($"{timers}: all notice a freeze, s", await cluster.LoseMemberAsync(static member => member.Freeze()), "N1"),
    ];

    private async Task WarmUpAsync(MemberProcesses cluster)
    {
        Stopwatch whole = Stopwatch.StartNew();
        while (whole.Elapsed < longestWarmUp)
        {
            long before = await CountCompiledAsync();
            Stopwatch time = Stopwatch.StartNew();
            await MeasureBurstsAsync(cluster, seconds: 1);
            await SendAsync(cluster, "publish-timed", TimedMessages / 4);
            await cluster.OrderFirstAsync("call", 1);
            await cluster.OrderFirstAsync("call", Callers);
            if (Compilation.HasSettled(await CountCompiledAsync() - before, cluster.Count, time.Elapsed))
            {
                return;
            }
        }

        await Console.Error.WriteLineAsync("The processes still compile at the end of the warm-up.");

        async Task<long> CountCompiledAsync() => (long)(await cluster.OrderAllAsync("compiled")).Sum(static answer => answer[0]);
    }
}
