using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using NodeGroups;

namespace Cluster;

/// <summary>The options of the command line.</summary>
internal sealed record ClusterArguments
{
    public const string Usage = """
        Starts a cluster of nodes on this machine, sends messages to all, calls all, kills some, and stops the rest.
        Without options, or with --compare alone, it instead compares gossip with sending to every member, on 20 nodes
        with a limited upload. Only that run limits uploads.

        Usage: Cluster [options]
          --nodes N         the number of nodes, 2 to 2000                            (default 20)
          --mode MODE       inprocess, or processes for a child process per node      (default inprocess)
          --strategy TEXT   how messages travel (see docs/strategies.md): auto,
                            broadcast, push, push-forever, ring, pushpull, rumor,
                            plumtree, tree or antientropy, also with parameters,
                            such as "push(fanout=3)"                                  (default auto)
          --fanout F        how many others a node forwards a message to: 3, log,
                            log+2, or the chance of reaching all, such as 0.999999    (default: the library's)
          --rumors N        messages in each of the three ways, 1 to 100000           (default 50; 10 above 300 nodes)
          --payload BYTES   bytes of one message, 32 to 262144                        (default 64)
          --join N          further nodes that join before the kill, 0 to 1000        (default 0)
          --kill N          nodes to kill, 0 to nodes - 1                             (default 1)
          --rest SECONDS    how long to measure the cost of idle nodes, 0 to 3600     (default 30 above 100 nodes)
          --tags            gives each node a tag (a label), and waits until all know all of them
          --seed N          the random seed                                           (default: random, and printed)
          --secure          encrypts all connections with a new cluster key
          --host FILE       the program of the child processes: this sample, published natively (default: itself)
          --json            one JSON object on standard output, progress on standard error

        Exit code: 0 if every step succeeded, every node received all messages and no running node was declared dead,
        1 if not, 2 for an invalid argument, 130 if interrupted.

        Messages travel in three ways: by broadcast, along a tree, and by --strategy, which the JSON calls gossip.
        Above 100 nodes, the tree is left out, because each of its messages would open a connection for each node.

        Three messages before the measured ones open connections. Of these, only the time of the first is reported
        (firstMs). Above 100 nodes, one node makes all broadcasts and calls, because they need a connection to every
        other. Idle nodes are measured when the connections of the launch have closed. Above 300 nodes in one process,
        or 100 with a key, they probe every 5 seconds instead of every second, and allow 20 seconds for a connection.
        With fewer than 32 file descriptors for each node, they close connections that are idle for 30 seconds.

        """;

    /// <summary>The text before the error of an invalid argument.</summary>
    public const string ShortUsage = """
        Usage: Cluster [--nodes N] [--mode inprocess|processes] [--strategy TEXT] [--fanout F] [--rumors N]
                       [--payload BYTES] [--join N] [--kill N] [--rest SECONDS] [--tags] [--seed N] [--secure]
                       [--host FILE] [--json]
        Try --help for details.

        """;

    private const string CompareFlag = "--compare";

    /// <summary>Gets whether to compare gossip with sending to every member. No other option applies then.</summary>
    public bool IsComparison { get; private init; }

    public int Nodes { get; private init; } = 20;

    public ClusterMode Mode { get; private init; }

    /// <summary>Gets the strategy's text, with the parameters that differ from their defaults.</summary>
    public string Strategy { get; private init; } = Strategies.Auto;

    public string StrategyName => Strategy.Split('(')[0];

    /// <summary>Gets the fan-out as given, by itself or in the strategy's text; null for the library's
    /// default.</summary>
    public string? Fanout { get; private init; }

    public int Rumors
    {
        get => field > 0 ? field : Nodes > 300 ? 10 : 50;
        private init;
    }

    public int Payload { get; private init; } = 64;

    /// <summary>Gets the number of nodes that join the running cluster.</summary>
    public int Join { get; private init; }

    public int Kill { get; private init; } = 1;

    /// <summary>Gets the seconds for which to measure idle nodes; null for the default.</summary>
    public int? Rest { get; private init; }

    /// <summary>Gets whether each node has a tag.</summary>
    public bool Tags { get; private init; }

    /// <summary>Gets whether the nodes are too many to connect each with every other.</summary>
    public bool IsLarge => Nodes + Join > 100;

    /// <summary>
    /// Gets whether this process has so many nodes that they need longer timeouts. With a cluster key, the handshakes
    /// of 300 nodes alone keep two cores busy for longer than the default connection timeout.
    /// </summary>
    public bool HasSlowerTimes => Mode == ClusterMode.InProcess && Nodes + Join > (Secure ? 100 : 300);

    public int RestSeconds => Rest ?? (IsLarge ? 30 : 0);

    public ulong Seed { get; private init; }

    /// <summary>Gets the program of the child processes; null for this one.</summary>
    public string? Host { get; private init; }

    /// <summary>Gets whether the nodes have a cluster key.</summary>
    public bool Secure { get; private init; }

    public bool Json { get; private init; }

    /// <summary>Gets the fan-out to report. A strategy that chooses its own fan-out reports its name instead.</summary>
    public string FanoutText => StrategyName switch
    {
        Strategies.Broadcast => "all",
        Strategies.Auto or "tree" or "plumtree" when Fanout is null => StrategyName,
        "antientropy" when Fanout is null => new AntiEntropyOptions().Fanout.ToString(),
        "push-forever" when Fanout is null => new PushForeverOptions().Fanout.ToString(),
        "rumor" when Fanout is null => new RumorMongeringOptions().Fanout.ToString(),
        _ => GroupOptions.Fanout.ToString(),
    };

    public GroupOptions GroupOptions => Strategies.CreateOptions(Strategy, Fanout);

    public static bool TryParse(
        IReadOnlyList<string> args,
        [NotNullWhen(true)] out ClusterArguments? arguments,
        [NotNullWhen(false)] out string? problem)
    {
        if (args is [] or [CompareFlag])
        {
            arguments = new ClusterArguments { IsComparison = true };
            problem = null;
            return true;
        }

        ClusterArguments parsed = new() { Seed = (uint)Random.Shared.Next() };
        HashSet<string> given = [];
        arguments = null;
        problem = null;
        for (int i = 0; i < args.Count && problem is null; i++)
        {
            string[] parts = args[i].Split('=', 2);
            string name = parts[0];
            if (!given.Add(name))
            {
                problem = $"{name} is given twice.";
                continue;
            }

            if (name == CompareFlag)
            {
                problem = $"{CompareFlag} takes no value, and goes with no other option.";
                continue;
            }

            if (name is "--json" or "--secure" or "--tags")
            {
                parsed = name switch
                {
                    "--json" => parsed with { Json = true },
                    "--secure" => parsed with { Secure = true },
                    _ => parsed with { Tags = true },
                };
                problem = parts.Length == 2 ? $"{name} takes no value." : null;
                continue;
            }

            string? value = parts.Length == 2 ? parts[1] : i + 1 < args.Count ? args[++i] : null;
            (parsed, problem) = value is null
                ? (parsed, IsKnown(name) ? $"{name} needs a value." : $"Unknown argument '{name}'.")
                : parsed.With(name, value);
        }

        if (problem is null && parsed is { Host: not null, Mode: ClusterMode.InProcess })
        {
            problem = "--host goes with --mode processes.";
        }

        if (problem is null && parsed is { Mode: ClusterMode.Processes } and ({ Tags: true } or { Join: > 0 }))
        {
            problem = $"{(parsed.Tags ? "--tags" : "--join")} goes with --mode inprocess.";
        }

        if (problem is null && parsed.Kill >= parsed.Nodes)
        {
            problem = "--kill has to leave at least one node.";
        }

        if (problem is null && parsed.Fanout is not null && Strategies.HasNoFanout(parsed.StrategyName))
        {
            problem = $"--fanout is not for --strategy {parsed.StrategyName}: it has none.";
        }

        arguments = problem is null ? parsed : null;
        return problem is null;
    }

    private static bool IsKnown(string name) => name is
        "--nodes" or "--mode" or "--strategy" or "--fanout" or "--rumors" or "--payload" or "--kill" or "--seed"
        or "--host" or "--rest" or "--join";

    private (ClusterArguments Arguments, string? Problem) With(string name, string value) => name switch
    {
        "--nodes" => Integer(name, value, 2, 2000, number => this with { Nodes = number }),
        "--rumors" => Integer(name, value, 1, 100_000, number => this with { Rumors = number }),
        "--payload" => Integer(name, value, 32, 262_144, number => this with { Payload = number }),
        "--kill" => Integer(name, value, 0, 1999, number => this with { Kill = number }),
        "--join" => Integer(name, value, 0, 1000, number => this with { Join = number }),
        "--rest" => Integer(name, value, 0, 3600, number => this with { Rest = number }),
        "--mode" => value switch
        {
            "inprocess" => (this with { Mode = ClusterMode.InProcess }, null),
            "processes" => (this with { Mode = ClusterMode.Processes }, null),
            _ => (this, $"--mode is inprocess or processes, not '{value}'."),
        },
        "--strategy" => WithStrategy(value),
        "--fanout" => NodeGroups.Fanout.TryParse(value, out NodeGroups.Fanout? fanout) && fanout.For(1000) > 0
            ? WithFanout(value)
            : (this, $"--fanout is a count such as 3, log, log+2, or a reliability such as 0.999999, not '{value}'."),
        "--seed" => ulong.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out ulong seed)
            ? (this with { Seed = seed }, null)
            : (this, $"--seed is a whole number from 0 to {ulong.MaxValue}, not '{value}'."),
        "--host" => File.Exists(value)
            ? (this with { Host = value }, null)
            : (this, $"--host is a program, and there is no file '{value}'."),
        _ => (this, $"Unknown argument '{name}'."),
    };

    private (ClusterArguments Arguments, string? Problem) WithStrategy(string text)
    {
        try
        {
            ClusterArguments chosen = this with { Strategy = GossipStrategies.Parse(text).ToString() };
            return Strategies.FindFanout(text) is { } fanout ? chosen.WithFanout(fanout) : (chosen, null);
        }
        catch (FormatException exception)
        {
            return (this, $"--strategy: {exception.Message}");
        }
    }

    private (ClusterArguments Arguments, string? Problem) WithFanout(string fanout) => Fanout is null
        ? (this with { Fanout = fanout }, null)
        : (this, "The fan-out is given twice, by --fanout and in --strategy.");

    private (ClusterArguments Arguments, string? Problem) Integer(
        string name, string value, int minimum, int maximum, Func<int, ClusterArguments> apply) =>
        int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            && number >= minimum && number <= maximum
            ? (apply(number), null)
            : (this, $"{name} is a whole number from {minimum} to {maximum}, not '{value}'.");
}
