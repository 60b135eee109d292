using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The trial <c>upgrade</c>: replaces the nodes of a cluster under load one by one by those of another
/// version, and back.</summary>
internal static class UpgradeCommand
{
    private const int Seeds = 3;

    /// <summary>The most nodes with a process each. A hundred runtimes would keep a few processors too busy to start
    /// one more in time.</summary>
    private const int FewNodes = 20;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_limitPerNode = TimeSpan.FromSeconds(15);

    private static readonly Option<string> s_from = Declare.Text(
        "--from",
        "The nodegroups-upgradenode.dll of the first version. eng/build-released.sh builds that of a release.",
        isRequired: true);

    private static readonly Option<string> s_to =
        Declare.Text("--to", "The nodegroups-upgradenode.dll of the other version.", isRequired: true);

    private static readonly Option<int> s_nodes =
        Declare.Number("--nodes", "The number of nodes at a time.", 3, 2, 150);

    private static readonly Option<double> s_pause =
        Declare.Number("--pause", "The least seconds between two replacements.", 1.0);

    private static readonly Option<string> s_strategy =
        Declare.Text("--strategy", "Publish in a group with this strategy, instead of to all nodes.");

    private static readonly Option<int> s_milliseconds = Declare.Number(
        "--milliseconds", "The pause between two calls. That between two messages is twice as long.", 10, 1, 10_000);

    private static readonly Option<bool> s_oneWay = Declare.Flag("--one-way", "Do not go back to the first version.");

    private static readonly Option<bool> s_throttle =
        Declare.Flag("--throttle", "Let one node at a time run for only a small part of the time. It needs Linux or macOS.");

    private static readonly Option<bool> s_zones = Declare.Flag(
        "--zones", "Put the nodes into two zones, and let all publish some large messages.");

    public static Experiment Command { get; } = new(
        "upgrade",
        "Replaces nodes of one version by those of another under load.",
        [s_from, s_to, s_nodes, s_pause, s_strategy, s_milliseconds, s_oneWay, s_throttle, s_zones],
        RunAsync)
    {
        Details = """
            All nodes call and publish meanwhile. Afterwards it goes back to the first version. The exit code is 1 if a
            call or a message was lost, or if a member was declared dead. Above 20 nodes, those of one version share a
            process.

            Up to 20 nodes also use channels, a SignalR hub, both caches, the distributed cache, owners, shared values
            and data folders, and have only a seeds folder to find each other. The exit code is also 1 if one of these
            fails, or carries nothing between the versions.

            With --throttle, the sick node is the last one of a version, until just before it is replaced. So one of
            each version is sick while nodes of the other start and stop.

            With --zones, the nodes run only calls, messages and values. Two zones need at least five of them, and so
            many web applications would overload a small machine.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        string from = arguments.GetRequiredValue(s_from);
        string to = arguments.GetRequiredValue(s_to);
        int count = arguments.GetValue(s_nodes);
        double pause = arguments.GetValue(s_pause);
        bool isOneWay = arguments.GetValue(s_oneWay);
        bool throttles = arguments.GetValue(s_throttle);
        bool hasZones = arguments.GetValue(s_zones);
        if (count > FewNodes && Array.Find([s_throttle, s_zones], arguments.GetValue) is { } option)
        {
            throw new UsageException($"{option.Name} needs a process for each node, and so at most {FewNodes} nodes.");
        }

        using CancellationTokenSource limit = new(s_limit + (s_limitPerNode * count));
        using CapabilityRun? capabilities = count > FewNodes || hasZones
            ? null
            : await CapabilityRun.CreateAsync(to, count, limit.Token);
        (string, string)[] variables =
        [
            ("UPGRADE_STRATEGY", arguments.GetValue(s_strategy) ?? ""),
            ("UPGRADE_PAUSE", $"{arguments.GetValue(s_milliseconds)}"),
        ];

        List<UpgradeNode> all = [];
        List<UpgradeNode> running = [];
        Dictionary<string, RunningProgram> shared = count > FewNodes
            ? new[] { from, to }.Distinct().ToDictionary(one => one, one => UpgradeNode.LaunchShared(one, variables))
            : [];
        Throttle throttle = new();
        try
        {
            string[] versions = isOneWay ? [from, to] : [from, to, from];
            for (int round = 0; round < versions.Length; round++)
            {
                if (throttles && round > 0)
                {
                    error.WriteLine($"{running[^1].Name} is throttled");
                    throttle.Begin(running[^1]);
                }

                for (int i = 0; i < count; i++)
                {
                    string name = $"{(versions[round] == from ? "from" : "to")}{round}-{i}";
                    (string, string) folder = ("UPGRADE_DATA_FOLDER", capabilities?.FolderOf(all.Count) ?? "");
                    (string, string) zone = ("UPGRADE_ZONE", hasZones ? $"zone-{i % 2}" : "");
                    UpgradeNode started = shared.TryGetValue(versions[round], out RunningProgram? process)
                        ? await UpgradeNode.StartAsync(process, name, running.TakeLast(Seeds))
                        : await UpgradeNode.StartAsync(
                            versions[round], name, running.TakeLast(Seeds), [.. variables, folder, zone]);
                    all.Add(started);
                    running.Add(started);
                    Task paused = Task.Delay(TimeSpan.FromSeconds(pause), limit.Token);
                    if (running.Count >= count && !await CheckCapabilitiesAsync())
                    {
                        return 1;
                    }

                    await paused;
                    if (round > 0)
                    {
                        error.WriteLine($"{name} replaces {running[0].Name}");
                        await (i == count - 1 ? throttle.EndAsync() : Task.CompletedTask);
                        await running[0].StopAsync(limit.Token);
                        running.RemoveAt(0);
                    }
                }
            }

            // The messages and keys of the node that left last are still unchecked.
            if (!await CheckCapabilitiesAsync())
            {
                return 1;
            }

            foreach (UpgradeNode last in running)
            {
                await last.StopAsync(limit.Token);
            }

            List<string> problems = UpgradeCheck.Find(all, atATime: count);
            foreach (string capability in capabilities?.Capabilities ?? [])
            {
                CrossVersionTraffic traffic = CrossVersionTraffic.Count(capability, all, atATime: count);
                output.WriteLine(traffic);
                if (traffic.LacksDirection(isOneWay))
                {
                    problems.Add($"{capability} did not carry traffic in both directions between the versions.");
                }
            }

            problems.ForEach(output.WriteLine);
            output.WriteLine(
                $"{all.Count} nodes of two versions replaced each other: {all.Sum(node => node.Report?.Calls)} calls, "
                + $"{all.Sum(node => node.Report?.Published)} messages, {problems.Count} problems.");
            return problems.Count == 0 ? 0 : 1;
        }
        finally
        {
            await throttle.EndAsync();
            all.ForEach(node => node.Dispose());
            shared.Values.ToList().ForEach(program => program.Dispose());
        }

        // A problem ends the run, because each further node would wait in vain for the same thing.
        async Task<bool> CheckCapabilitiesAsync()
        {
            List<string> found = capabilities is null ? [] : await capabilities.CheckAsync(all, running, limit.Token);
            found.ForEach(output.WriteLine);
            return found.Count == 0;
        }
    }
}
