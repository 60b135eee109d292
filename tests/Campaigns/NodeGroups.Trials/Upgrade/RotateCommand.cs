using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The trial <c>rotate</c>: replaces the key of a cluster of processes under load, as the manual
/// describes it.</summary>
internal static class RotateCommand
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    private static readonly Option<string> s_program = Declare.Text(
        "--program",
        "The path of nodegroups-upgradenode.dll. 'dotnet build -c Release tests/Hosts/UpgradeNode' writes it to "
        + "artifacts/bin/UpgradeNode/release.",
        isRequired: true);

    private static readonly Option<int> s_nodes = Declare.Number("--nodes", "The number of processes.", 20, 2, 50);
    private static readonly Option<int> s_times = Declare.Number("--times", "The number of new keys.", 2, 1, 3);

    public static Experiment Command { get; } = new(
        "rotate",
        "Replaces the cluster key of processes under load.",
        [s_program, s_nodes, s_times],
        RunAsync)
    {
        Details = """
            It starts processes, each with a key file, and replaces the key in the steps of docs/security.md while all
            call and publish. Each key takes two to three minutes. The exit code is 1 if a call or a message was lost,
            or if a member was declared dead.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        string program = arguments.GetRequiredValue(s_program);
        int count = arguments.GetValue(s_nodes);
        int times = arguments.GetValue(s_times);

        using CancellationTokenSource limit = new(s_limit);
        string folder = Directory.CreateTempSubdirectory("nodegroups-").FullName;
        List<UpgradeNode> nodes = [];
        try
        {
            string[] files = [.. Enumerable.Range(0, count + 1).Select(i => Path.Combine(folder, $"key{i}"))];
            string key = ClusterSecurity.CreateKey();
            Write(files, key);
            for (int i = 0; i < count; i++)
            {
                nodes.Add(await UpgradeNode.StartAsync(
                    program,
                    $"node{i}",
                    nodes,
                    ("NODEGROUPS_KEY_FILE", files[i]),
                    ("UPGRADE_PAUSE", "100"),
                    ("UPGRADE_MEMBERS", $"{count}")));
            }

            await using Node observer = await ObserveAsync(nodes[0], files[count]);
            string old = await WaitForOneKeyAsync(observer, count, accepted: 1, old: null, limit.Token);
            for (int time = 1; time <= times; time++)
            {
                string next = ClusterSecurity.CreateKey();
                error.WriteLine($"rotation {time}: adds a key to that with the id {old}");
                Write(files, key, next);
                await WaitForAsync(
                    observer, count, all => all.All(node => node.AcceptedKeys.Count == 2), limit.Token);
                Write(files, next, key);
                string shown = await WaitForOneKeyAsync(observer, count, accepted: 2, old, limit.Token);
                error.WriteLine($"rotation {time}: all use the key with the id {shown}; removes the old one");
                Write(files, next);
                old = await WaitForOneKeyAsync(observer, count, accepted: 1, old, limit.Token);
                key = next;
            }

            await observer.DisposeAsync();
            foreach (UpgradeNode node in nodes)
            {
                await node.StopAsync(limit.Token);
            }

            List<string> problems = UpgradeCheck.Find(nodes, atATime: count);
            problems.ForEach(output.WriteLine);
            output.WriteLine(
                $"{count} processes changed their key {times} times: {nodes.Sum(node => node.Report?.Calls)} calls, "
                + $"{nodes.Sum(node => node.Report?.Published)} messages, {problems.Count} problems.");
            return problems.Count == 0 ? 0 : 1;
        }
        finally
        {
            nodes.ForEach(node => node.Dispose());
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task<Node> ObserveAsync(UpgradeNode seed, string keyFile)
    {
        NodeOptions options = new() { Name = "observer", Security = ClusterSecurity.FromKeyFile(keyFile) };
        options.Seeds.Add(NodeAddress.Parse(seed.Address));
        return await Node.StartAsync(options);
    }

    private static void Write(string[] files, params string[] keys)
    {
        foreach (string file in files)
        {
            File.WriteAllLines(file, keys);
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }
        }
    }

    /// <summary>Waits until every node accepts as many keys as it should, and has seen all others use one and the same
    /// new key.</summary>
    /// <returns>The id of the key.</returns>
    private static async Task<string> WaitForOneKeyAsync(
        Node observer, int others, int accepted, string? old, CancellationToken cancellationToken)
    {
        IReadOnlyList<NodeStatus> nodes = await WaitForAsync(observer, others, HaveOneKey, cancellationToken);
        return nodes[0].AcceptedKeys[0];

        bool HaveOneKey(IReadOnlyList<NodeStatus> all)
        {
            string shown = all[0].AcceptedKeys[0];
            return shown != old && all.All(node => node.AcceptedKeys.Count == accepted
                && node.AcceptedKeys[0] == shown && node.MemberKeys.Keys.SequenceEqual([shown]));
        }
    }

    private static async Task<IReadOnlyList<NodeStatus>> WaitForAsync(
        Node observer,
        int others,
        Func<IReadOnlyList<NodeStatus>, bool> condition,
        CancellationToken cancellationToken)
    {
        while (true)
        {
            GroupStatus status = await observer.All.GetStatusAsync(cancellationToken);
            if (status.Members.Count == others + 1 && condition(status.Members))
            {
                return status.Members;
            }

            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
        }
    }
}
