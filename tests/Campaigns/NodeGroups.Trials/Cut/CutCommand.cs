using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;
using NodeGroups.Protocol;

namespace NodeGroups.Trials;

/// <summary>The trial <c>cut</c>: how soon hosts are one cluster again after packets between them were
/// dropped.</summary>
internal static class CutCommand
{
    /// <summary>How long the start may take, and how long is waited for one view at the end.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static readonly Option<int> s_hosts = Declare.Number("--hosts", "The number of hosts.", 10, 2, 100);

    private static readonly Option<int> s_seconds =
        Declare.Number("--seconds", "How long packets are dropped.", 30, 1, 3600);

    private static readonly Option<int> s_within = Declare.Number(
        "--within", "The seconds allowed for recovery. The default equals that of RejoinInterval.", 10, 1, 120);

    private static readonly Option<bool> s_link =
        Declare.Flag("--link", "Drop packets only between two hosts. The others keep seeing all hosts.");

    private static readonly Option<bool> s_json =
        Declare.Flag("--json", "Print one JSON object instead of a sentence.");

    public static Experiment Command { get; } = new(
        "cut",
        "Measures how soon hosts form one cluster again after packets were dropped.",
        [s_hosts, s_seconds, s_within, s_link, s_json],
        RunAsync)
    {
        Details = """
            It starts a process on each of several hosts, and drops the packets between two halves of them for a time.
            Then it measures how long it takes until every host sees all others and calls between the halves succeed.
            Each host publishes ten messages a second, and the lost ones are counted. The exit code is 1 if recovery
            takes longer than allowed, or if a message is lost that is still retained.

            The hosts are network namespaces, which the trial creates and removes. This needs Linux, iproute2 and
            root.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        bool json = arguments.GetValue(s_json);
        bool link = arguments.GetValue(s_link);
        int hosts = arguments.GetValue(s_hosts);
        int seconds = arguments.GetValue(s_seconds);
        int within = arguments.GetValue(s_within);
        using EarlyEnd over = new(TimeSpan.FromSeconds(seconds) + (2 * Patience));
        using HostNetwork network = HostNetwork.Create(hosts);
        List<HostProcess> processes = [];
        CutFigures figures;
        try
        {
            error.WriteLine($"starting a process on each of {hosts} hosts");
            for (int host = 0; host < hosts; host++)
            {
                processes.Add(HostProcess.Start(network, host, seed: 0));
            }

            await WaitForAllAsync(processes, over.Token);
            error.WriteLine($"dropping packets for {seconds} s");
            figures = await CutAsync(network, processes, seconds, link, over.Token);
        }
        finally
        {
            await Task.WhenAll(processes.Select(process => process.DisposeAsync().AsTask()));
        }

        output.WriteLine(json ? ResultJson.Write(figures) : Describe(figures));
        bool isLost = figures.Missing > 0 && seconds + within < new GossipSettings().Retention.TotalSeconds;
        return Math.Max(figures.OneViewSeconds, figures.CallSeconds) <= within && !isLost ? 0 : 1;
    }

    private static async Task<CutFigures> CutAsync(
        HostNetwork network, List<HostProcess> processes, int seconds, bool link, CancellationToken cancellationToken)
    {
        int hosts = processes.Count;
        processes.ForEach(process => process.Send(HostNode.Publish));
        network.Cut(link
            ? [(0, hosts - 1)]
            : Enumerable.Range(0, hosts / 2).SelectMany(
                one => Enumerable.Range(hosts / 2, hosts - (hosts / 2)).Select(other => (one, other))));
        Task<HostProcess.Line> call = processes[0].AskAsync(HostNode.Call, hosts - 1, cancellationToken);
        await Task.Delay(TimeSpan.FromSeconds(seconds), cancellationToken);
        int fewest = processes.Min(process => process.Members);
        network.Open();
        long opened = Stopwatch.GetTimestamp();
        double oneView = Since(await WaitForAllAsync(processes, cancellationToken));
        double answered = Since((await call).Stamp);
        (int messages, int missing) = await CountMessagesAsync(processes, cancellationToken);
        return new CutFigures(hosts, seconds, fewest, oneView, answered, messages, missing);

        double Since(long stamp) => Math.Max(0, Stopwatch.GetElapsedTime(opened, stamp).TotalSeconds);
    }

    /// <summary>Waits until all processes have all in view.</summary>
    /// <returns>When the last one had.</returns>
    private static async Task<long> WaitForAllAsync(List<HostProcess> processes, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Patience);
        return (await Task.WhenAll(
            processes.Select(process => process.WaitForMembersAsync(processes.Count, limit.Token))))
            .Max(line => line.Stamp);
    }

    private static async Task<(int Messages, int Missing)> CountMessagesAsync(
        List<HostProcess> processes, CancellationToken cancellationToken)
    {
        HostProcess.Line[] sent = await Task.WhenAll(
            processes.Select(process => process.AskAsync(HostNode.End, 0, cancellationToken)));
        int messages = sent.Sum(line => line.Count);
        HostProcess.Line[] received = await Task.WhenAll(processes.Select(
            process => process.AskAsync(HostNode.Await, messages, cancellationToken)));
        return (messages, messages - received.Min(line => line.Count));
    }

    private static string Describe(CutFigures figures) => string.Create(
        CultureInfo.InvariantCulture,
        $"{figures.Hosts} hosts, packets dropped for {figures.CutSeconds:0} s, {figures.FewestInView} members in the "
        + $"smallest view; one view {figures.OneViewSeconds:0.0} s after that, a call across "
        + $"{figures.CallSeconds:0.0} s; of {figures.Messages} messages published meanwhile, one process misses "
        + $"{figures.Missing}.");
}
