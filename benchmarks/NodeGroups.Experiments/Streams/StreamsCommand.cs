using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using NodeGroups.Delivery;
using NodeGroups.Harness;

namespace NodeGroups.Experiments;

/// <summary>The experiment <c>streams</c>: loads real nodes with default settings as an application would.</summary>
internal static class StreamsCommand
{
    private const int WarmRate = 5;
    private const int ProcessLimit = 16;
    private const int NodeLimit = 200;

    private static readonly Option<string> s_case =
        Declare.Choice("--case", "The case to run.", ["stopped", "throttled", "load", "burst"], isRequired: true);

    private static readonly Option<string> s_strategy = Declare.Strategy(GossipStrategies.Names);

    private static readonly Option<int?> s_nodes = Declare.OptionalNumber(
        "--nodes",
        "The number of nodes. The default is 4 for stopped, 3 for throttled and 49 for load. The first two cases "
        + "allow at most 16, including this process.",
        2,
        NodeLimit);

    private static readonly Option<int?> s_rate = Declare.OptionalNumber(
        "--rate",
        "The messages a second that each publisher is offered. The default is 1000 for stopped, 3000 for throttled "
        + "and 60 for load.",
        1,
        1_000_000);

    private static readonly Option<int?> s_payload = Declare.OptionalNumber(
        "--payload",
        "The bytes of each message. The default is 16384, or 1024 for load.",
        StreamNode.SmallestMessage,
        1 << 20);

    private static readonly Option<int> s_seconds = Declare.Number("--seconds", "How long the load lasts.", 10, 1, 600);

    private static readonly Option<int?> s_warm = Declare.OptionalNumber(
        "--warm", "The seconds of warm-up before the load. The default is 3, or 0 for load.", 0, 600);

    private static readonly Option<string> s_order = Declare.Choice(
        "--order", "For load only: the order in which messages are read.", ["publisher", "arrival"], "publisher");

    private static readonly Option<int> s_messages =
        Declare.Number("--messages", "For burst only: the number of messages of each size in a round.", 200, 1, 1000);

    private static readonly Option<int> s_rounds =
        Declare.Number("--rounds", "For burst only: the number of rounds.", 3, 1, 100);

    private static readonly Option<int> s_stopped =
        Declare.Number("--stopped", "For stopped only: how many children are stopped together.", 1, 1, ProcessLimit - 1);

    public static Experiment Command { get; } = new(
        "streams",
        "Publishes streams of messages with a stopped process, under load, or in bursts.",
        [s_case, s_strategy, s_nodes, s_rate, s_payload, s_seconds, s_warm, s_order, s_messages, s_rounds, s_stopped],
        RunAsync)
    {
        Details = """
            The nodes are real, use TCP on loopback, and have default settings. What has not arrived 30 s after the last
            publication is missing. The exit code is 1 if a running member misses a message.

            In the case stopped, this process publishes to child processes, one of which is stopped by SIGSTOP for
            --seconds. Then that child continues, and the load goes on for half as long. The warm-up has the same load.
            The time of a message runs from its publication until all members but that child have it. Up to 2000
            messages are timed, at even distances.

            The case throttled is the same, but that child runs for 5 ms and is stopped for 60 ms in turns. It must miss
            nothing.

            In the case load, all nodes are in this process, and each publishes. A node that is slowed publishes less.
            In the warm-up, each node publishes 5 messages a second.

            In the case burst, one of three nodes in this process publishes messages of 60 KB, which travel whole, and
            of 100 KB, which travel in chunks. A first round warms up and is not shown. This case takes only --strategy,
            --messages and --rounds.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        string name = arguments.GetRequiredValue(s_case);
        Option[] foreign = name switch
        {
            "burst" => [s_nodes, s_rate, s_payload, s_seconds, s_warm, s_order, s_stopped],
            "load" => [s_messages, s_rounds, s_stopped],
            "throttled" => [s_messages, s_rounds, s_order, s_stopped],
            _ => [s_messages, s_rounds, s_order],
        };
        if (Array.Find(foreign, arguments.Has) is { } option)
        {
            throw new UsageException($"{option.Name} is not an option of the case {name}.");
        }

        bool isComplete = name switch
        {
            "stopped" => await StoppedStream.RunAsync(
                ReadLoad(arguments, 4, ProcessLimit, 1000, 16_384, 3), isThrottled: false, arguments.GetValue(s_stopped), output, error),
            "throttled" => await StoppedStream.RunAsync(
                ReadLoad(arguments, 3, ProcessLimit, 3000, 16_384, 3), isThrottled: true, stopped: 1, output, error),
            "load" => await LoadAsync(arguments, output, error),
            _ => await BurstAsync(arguments, output),
        };
        return isComplete ? 0 : 1;
    }

    /// <summary>Reads the load, with the defaults of a case.</summary>
    private static StreamLoad ReadLoad(
        ParseResult arguments, int nodes, int mostNodes, int rate, int bytes, int warmSeconds)
    {
        StreamLoad load = new(
            arguments.GetValue(s_nodes) ?? nodes,
            arguments.GetValue(s_rate) ?? rate,
            arguments.GetValue(s_payload) ?? bytes,
            TimeSpan.FromSeconds(arguments.GetValue(s_seconds)),
            TimeSpan.FromSeconds(arguments.GetValue(s_warm) ?? warmSeconds),
            arguments.GetRequiredValue(s_strategy));
        return load.Nodes <= mostNodes
            ? load
            : throw new UsageException($"--nodes is at most {mostNodes} in this case, not {load.Nodes}.");
    }

    private static async Task<bool> LoadAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        MessageOrder order = Enum.Parse<MessageOrder>(arguments.GetRequiredValue(s_order), ignoreCase: true);
        StreamLoad load = ReadLoad(arguments, 49, NodeLimit, 60, 1024, 0);
        error.WriteLine($"starting {load.Nodes} nodes over TCP");
        await using StreamCluster cluster = await StreamCluster.StartAsync(load.Nodes, load.Strategy, order);
        await cluster.OfferAsync(WarmRate, load.Bytes, load.Warm);
        await cluster.DrainAsync();
        (long published, long received) = (cluster.Published, cluster.Received);
        foreach (StreamNode member in cluster.Members)
        {
            member.ForgetWaits();
        }

        long start = Stopwatch.GetTimestamp();
        await cluster.OfferAsync(load.Rate, load.Bytes, load.Duration);
        long end = Stopwatch.GetTimestamp();
        long last = Math.Max(end, await cluster.DrainAsync());
        double seconds = Stopwatch.GetElapsedTime(start, last).TotalSeconds;
        using Process self = Process.GetCurrentProcess();
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{load.Nodes} nodes, {load.Strategy}, {load.Bytes} bytes: offered {(long)load.Nodes * load.Rate}/s, "
            + $"published {cluster.Published - published}, "
            + $"goodput {(cluster.Received - received) / seconds / load.Nodes:F0}/s at each member, "
            + $"missing {cluster.Missing}, lost {cluster.Members.Sum(member => member.Lost)}, "
            + $"out of order {cluster.Members.Sum(member => member.OutOfOrder)}, smallest view {cluster.SmallestView}, "
            + $"drained after {Stopwatch.GetElapsedTime(end, last).TotalSeconds:F2} s, "
            + $"longest wait {cluster.Members.Max(member => member.LongestWait).TotalSeconds:F3} s, "
            + $"peak memory {self.PeakWorkingSet64 >> 20} MiB"));
        return cluster.Missing == 0;
    }

    private static async Task<bool> BurstAsync(ParseResult arguments, TextWriter output)
    {
        int messages = arguments.GetValue(s_messages);
        int rounds = arguments.GetValue(s_rounds);
        string strategy = arguments.GetRequiredValue(s_strategy);

        long missing = 0;
        for (int round = 0; round <= rounds && missing == 0; round++)
        {
            (double whole, long wholeMissing) = await MeasureBurstAsync(strategy, messages, 60_000);
            (double chunked, long chunkedMissing) = await MeasureBurstAsync(strategy, messages, 100_000);
            missing = wholeMissing + chunkedMissing;
            if (round > 0 || missing > 0)
            {
                output.WriteLine(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{messages} messages of 60 KB: {whole / 1e6:F1} MB/s; of 100 KB: {chunked / 1e6:F1} MB/s; "
                    + $"ratio {chunked / whole:F2}; missing {missing}"));
            }
        }

        return missing == 0;
    }

    /// <summary>Measures one burst on new nodes, so that no earlier one fills their memory.</summary>
    private static async Task<(double BytesPerSecond, long Missing)> MeasureBurstAsync(
        string strategy, int messages, int bytes)
    {
        await using StreamCluster cluster = await StreamCluster.StartAsync(3, strategy);
        using CancellationTokenSource limit = new(StreamLoad.Patience);
        long start = Stopwatch.GetTimestamp();
        for (int i = 0; i < messages; i++)
        {
            await cluster.Members[0].PublishAsync(0, bytes, limit.Token);
        }

        TimeSpan time = Stopwatch.GetElapsedTime(start, await cluster.DrainAsync());
        return ((double)messages * bytes / time.TotalSeconds, cluster.Missing);
    }
}
