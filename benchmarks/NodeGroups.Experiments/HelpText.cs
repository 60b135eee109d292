namespace NodeGroups.Experiments;

/// <summary>The texts of --help: an overview, and one for each experiment.</summary>
internal static class HelpText
{
    public const string Overview = """
        Usage: NodeGroups.Experiments EXPERIMENT [options]

          spread     a rumor in a model of up to millions of nodes, with any strategy
          compare    every strategy over sizes, losses and crashes: tables and plots of docs/performance.md
          aims       the project's aims that need no network, with the results
          grid       the strategy auto over sizes, losses and crashes, against its requirements
          cluster    rumors in the full simulator, with membership, codec and network
          plan       the plan of the strategy auto for a rumor, with its reach and cost
          large      large payloads among real nodes over TCP
          secured    the cost of a cluster key
          idle       the cost of many idle nodes in one process
          stopped    rumors among processes over TCP while one is stopped by SIGSTOP
          cut        the time until hosts form one cluster again after packets were dropped
          flood      whether a node can join while strangers hold all the places of a seed node
          pods       whether the pods of a Kubernetes manifest form one cluster, without Kubernetes
          split      the time until simulated halves form one cluster again without a seed node
          orphans    whether child processes outlive a killed parent
          pace       how fast this machine starts small .NET programs
          overload   nodes that publish faster than they can deliver, while one leaves
          streams    streams of messages with a stopped process, under load, and in bursts
          upgrade    nodes of two versions that replace each other under load
          rotate     a new key for processes under load
          long-run   a simulated cluster under faults for weeks, whose tables must not grow
          stress     races and faults on real nodes, each for a limited time

        NodeGroups.Experiments EXPERIMENT --help lists the options of an experiment.
        Progress goes to standard error. Exit codes: 0 for success, 1 for a failed check, 2 for invalid arguments.
        """;

    private const string Spread = """
        Usage: NodeGroups.Experiments spread --strategy NAME [options]

        spread: models a rumor in one group, in synchronous rounds, or in time with --latency. plumtree, tree,
        antientropy and auto always run the library's code in time; without --latency, each message then takes
        one round.

          --strategy NAME   any strategy of the library, or the model pull; push-forever is push --mode forever.
                            push: F random targets; ring: successors on F pseudo-random rings; pull and pushpull:
                            every node contacts others each round; rumor: push that stops after useless contacts;
                            broadcast: the origin sends to all; the others: see docs/strategies.md
          --mode die|forever  push only: push once, or in every round until all are informed (default die)
          --fanout F        a number, log, log+2, or a reliability such as 0.999999, for which --loss and --crash
                            count (default: push once 0.999999, ring and tree 4, pushpull in time log+2, auto as it
                            plans, others 1). auto uses a number for its rings, and a reliability as its target
          --kind feedback|blind  rumor only: which contacts count (default feedback: those in a row that had the rumor
                            at the start of the round)
          --stop counter|coin    rumor only: stop after K contacts, or after each with probability 1/K (default counter)
          --k K             rumor only: K (default 3)
          --nodes N         number of nodes, including dead ones (default 1000)
          --trials T        number of trials (default 100)
          --loss P          probability that a message is lost (default 0)
          --crash X         share of nodes that are dead from the start without the others' knowledge (default 0)
          --latency none|constant|uniform|exponential|lognormal
                            distribution of the latency, whose mean is the unit of time; none: messages arrive at once.
                            push, pull and broadcast are then models without repair; the others run the library's code
          --repair yes|no   yes: run the library's code with repair by digests, also in rounds; no: run it without
          --payload BYTES   size of the rumor (default 1024). Real nodes stripe payloads above 64 KiB (see large); here
                            they travel as one copy along a tree
          --seed S          random seed (default 1)
          --threads N       trials at a time; does not change the results (default 1)
          --json            print one JSON object instead of a table
          --plot FILE       write an SVG image of the coverage over time

        With the library's code also:

          --unit MS         mean latency in milliseconds (default 50), to which the library's intervals relate: repair
                            runs every 100 ms
          --noticed T       remove the dead from all views after T latencies (default never)
          --upload MBIT     upload limit of a node in Mb/s; further messages wait (default no limit)
          --rumors R --senders S --interval T --warmup W
                            R rumors, one every T latencies, by S nodes in turn; the results are means over all
                            rumors after the first W (default 1, 1, 1, 0)

        Results cover live nodes. Redundancy is the number of payloads sent for each informed node, less one, including
        lost ones and those to the dead. A trial is extinct if it informed fewer than 10 % of the nodes. Rounds to all
        cover the trials that informed every node.

        eagerAllReachedShare and eagerCoverageMean come from a second run without announcements, requests and digests:
        the eager phase alone. They are null for models, antientropy and plumtree, which have no such phase.
        predicted is computed for this phase; for push forever, pull and pushpull in rounds, for those rounds; for
        antientropy with --repair no, for rounds of digests; for plumtree with --warmup, for a complete tree. It is null
        for all else. rounds is null if the rumor is not expected to reach every node.
        """;

    private const string Compare = """
        Usage: NodeGroups.Experiments compare [options]

        compare: runs every strategy over sizes, losses and crashes, and writes tables and plots.

          --out DIRECTORY   directory of the SVG images (default docs/plots)
          --page FILE       page whose generated parts are replaced, or no to print the tables
                            (default docs/performance.md)
          --largest N       largest group (default 1000000)
          --quick           groups of up to 1,000 nodes, in a minute or two; prints the tables, plots only with --out
          --seed S          random seed (default 1)
          --json            print one JSON object for each run instead of tables
        """;

    private const string Aims = """
        Usage: NodeGroups.Experiments aims [options]

        aims: runs a command for each aim, and prints the result and whether it is good enough. If an aim is about all
        trials, the longest one counts. Aims of speed depend on the machine: they are printed in processor time, but
        never fail. Exit code 1 if another aim is missed.

          --page FILE       page whose generated part "aims" is replaced, or no to print the table (default no)
          --quick           two trials each and a small grid, to try the program; prints the table
          --largest N, --effort E  as for grid, for the aims of auto (default 100000, 1; quick 300, 0.1)
          --json            print one JSON object for each aim instead of a table
        """;

    private const string Grid = """
        Usage: NodeGroups.Experiments grid [options]

        grid: runs auto in groups of 2, 5, 10, 30... 100000 nodes with 0, 5, 10 and 25 % loss and 0, 10 and 30 %
        undetected crashes, at exponential latencies with a mean of 1 ms. With repair, each trial must reach all nodes.
        The eager phase alone must match the computed probability. Exit code 1 if a trial missed a node, or if a
        prediction is off by more than 0.02, or that of bytes by 15 %.

          --largest N       largest group (default 100000)
          --smallest N      smallest group (default 2)
          --payload BYTES   0 to 65536 (default 1024, sent on rings; larger ones use a tree if loss is below 5 %)
          --effort E        factor for the number of trials (default 1). 1 means 300,000 nodes with repair in each cell,
                            in 3 to 300 trials, and at most 100 million nodes (20,000 trials) of the eager phase, which
                            ends as soon as two standard errors decide whether it is off by more than 0.02
          --eager           run the eager phase alone
          --threads N       trials at a time (default 1)
          --seed S          random seed (default 1)
          --json            print one JSON object for each cell instead of a table
        """;

    private const string Cluster = """
        Usage: NodeGroups.Experiments cluster [options]

        cluster: spreads rumors in the full simulator, with membership, codec and network.

          --nodes N         number of nodes (default 2000)
          --rumors R        rumors published once all nodes know each other (default 10)
          --strategy NAME   any strategy of the library (default auto)
          --loss P --seed S --json  as for spread
        """;

    private const string Plan = """
        Usage: NodeGroups.Experiments plan [options]

        plan: computes how the strategy auto would send a rumor, with the expected reach and cost, and what other
        strategies would need without repair. It simulates nothing.

          --nodes N         number of nodes, including dead ones (default 1000)
          --payload B       bytes of one copy (default 1024)
          --reliability R   above 0 and below 1 (default 0.999999)
          --stream          plan for a stream of rumors
          --latency-ms T    latency in one direction, for times and the shape of trees (default unknown)
          --loss P, --crash X, --json  as for spread
        """;

    private const string Large = """
        Usage: NodeGroups.Experiments large [options]

        large: spreads large payloads among real nodes over TCP on loopback, all in this process, together with small
        rumors. Uploads are printed as multiples of the payload.

          --nodes N         2 to 500 (default 50)
          --payload B       bytes, 65537 to 67108864 (default 16777216)
          --rumors R        number of payloads, each from another node (default 3)
          --window W        chunks requested from one peer at a time, 1 to 64 (default: the library's)
          --json            print one JSON object for each payload instead of a table
        """;

    private const string Secured = """
        Usage: NodeGroups.Experiments secured [options]

        secured: starts plain and secured clusters of real nodes over TCP on loopback in turn, and compares
        the start, calls between two nodes, and messages of 1 KiB among ten.

          --nodes N         3 to 500 (default 100)
          --rounds R        clusters of each kind (default 3); the medians are shown
          --seconds S       for each measurement (default 3)
          --json            one JSON object instead of a table
        """;

    private const string Idle = """
        Usage: NodeGroups.Experiments idle [options]

        idle: starts nodes over TCP on loopback in this process, and measures processor time, memory and allocations
        while they only monitor each other.

          --nodes N         1 to 1000 (default 100)
          --settle S        seconds before the measurement (default 10)
          --seconds S       seconds measured (default 20)
          --json            print one JSON object instead of a sentence
        """;

    private const string Stopped = """
        Usage: NodeGroups.Experiments stopped [options]

        stopped: starts child processes, each a node over TCP on loopback, and publishes rumors. Then it stops one child
        by SIGSTOP, publishes as many again, and resumes the child; several times in turn. It prints how long rumors
        took to reach the last of the others, before and during the stop. The first rumors do not count, as code is
        still being compiled. Exit code 1 if a rumor did not reach all others.

          --nodes N         processes, including this one, 3 to 100 (default 10)
          --rumors R        rumors before and during each stop, 10 to 10000 (default 200)
          --times T         number of stops, 1 to 100 (default 3)
          --interval-ms T   time between two rumors, 1 to 1000 (default 20)
          --strategy NAME   any strategy of the library (default auto)
          --payload B       bytes, 16 to 65536 (default 64)
          --json            print one JSON object instead of a table
        """;

    private const string Cut = """
        Usage: NodeGroups.Experiments cut [options]

        cut: starts a process on each of several hosts, which are network namespaces that it creates and removes (Linux
        with iproute2, as root). It drops the packets between two halves of them for a time. Then it measures how long
        it takes until every host sees all others and calls between the halves succeed, and counts the lost messages:
        each host publishes ten a second. Exit code 1 if this takes longer than allowed, or if a message is lost that
        is still retained.

          --hosts N         2 to 100 (default 10)
          --seconds S       how long packets are dropped, 1 to 3600 (default 30)
          --within S        seconds allowed for recovery (default 10, as RejoinInterval)
          --link            drop packets only between two hosts; the others keep seeing all
          --json            print one JSON object instead of a sentence
        """;

    private const string Orphans = """
        Usage: NodeGroups.Experiments orphans [options]

        orphans: starts a parent with child processes, kills the parent with SIGKILL, and counts the remaining children.

          --times N         number of parents (default 100)
          --children N      children of each parent (default 3)
          --mid-launch      kill while the children start, at a random moment; one that starts just then does not count
          --seed N          random seed of these moments (default 1)
        """;

    private const string Upgrade = """
        Usage: NodeGroups.Experiments upgrade --from PROGRAM --to PROGRAM [options]

        upgrade: replaces nodes of one version by those of another while all call and publish, then goes back. Exit code
        1 if a call or a message was lost, or a member was declared dead.

          --from, --to      nodegroups-upgradenode.dll of each version; eng/build-released.sh builds the released one
          --nodes N         nodes at a time, 2 to 50 (default 3)
          --pause S         seconds between two replacements (default 1)
          --strategy NAME   publish in a group with this strategy (default: to all nodes)
          --milliseconds N  pause between two calls; twice as long between two messages (default 10)
        """;

    private const string Stress = """
        Usage: NodeGroups.Experiments stress [options]

        stress: provokes races and faults on real nodes in this process, one case after another, and prints the results.
        Exit code 1 if a case fails or hangs.

          --case NAME       run one case (default: all; an unknown name lists them)
          --seconds S       seconds for each case (default 10)
        """;

    /// <summary>Returns the help of an experiment; the overview for an unknown name.</summary>
    public static string Of(string? experiment) => experiment switch
    {
        "spread" => Spread,
        "compare" => Compare,
        "aims" => Aims,
        "grid" => Grid,
        "cluster" => Cluster,
        "plan" => Plan,
        "large" => Large,
        "secured" => Secured,
        "idle" => Idle,
        "stopped" => Stopped,
        "cut" => Cut,
        "pods" => PodsCommand.Help,
        "split" => SplitCommand.Help,
        "orphans" => Orphans,
        "pace" => PaceCommand.Help,
        "overload" => OverloadCommand.Help,
        "streams" => StreamsCommand.Help,
        "long-run" => LongRunCommand.Help,
        "flood" => FloodCommand.Help,
        "stress" => Stress,
        "upgrade" => Upgrade,
        "rotate" => RotateCommand.Help,
        _ => Overview,
    };
}
