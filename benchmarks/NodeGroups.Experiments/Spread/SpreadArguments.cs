using System.CommandLine;
using NodeGroups.Harness;
using NodeGroups.Simulation;

namespace NodeGroups.Experiments;

/// <summary>Declares and reads the options that say what the experiment <c>spread</c> is to run.</summary>
internal static class SpreadArguments
{
    /// <summary>The strategies of the library and the model "pull"; "push-forever" is a mode of "push" here.</summary>
    private static readonly string[] Names = [.. GossipStrategies.Names.Except(["push-forever"]), "pull"];

    private static readonly Option<string> s_strategy = Declare.Choice(
        "--strategy",
        "A strategy of the library, or the model pull. For push-forever, use push with --mode forever.",
        Names,
        isRequired: true);

    private static readonly Option<string> s_mode = Declare.Choice(
        "--mode",
        "For push only: whether a node pushes once, or in every round until all are informed.",
        ["die", "forever"],
        "die");

    private static readonly Option<Fanout> s_fanout = Declare.Parsed(
        "--fanout",
        "A number, log, log+2, or a reliability such as 0.999999, which takes --loss and --crash into account. The "
        + "default depends on the strategy; see below.",
        ParseFanout);

    private static readonly Option<string> s_kind = Declare.Choice(
        "--kind",
        "For rumor only: which contacts count. With feedback, those in a row count that had the rumor at the start "
        + "of the round.",
        ["feedback", "blind"],
        "feedback");

    private static readonly Option<string> s_stop = Declare.Choice(
        "--stop",
        "For rumor only: whether a node stops after K contacts, or after each with the probability 1/K.",
        ["counter", "coin"],
        "counter");

    private static readonly Option<int> s_k =
        Declare.Number("--k", "For rumor only: the K of --stop.", new SpreadOptions().StopCount);

    private static readonly Option<int> s_nodes =
        Declare.Number("--nodes", "The number of nodes, including dead ones.", 1_000, 1, SpreadOptions.NodeLimit);

    private static readonly Option<int> s_trials =
        Declare.Number("--trials", "The number of trials.", 100, 1, SpreadOptions.TrialLimit);

    private static readonly Option<double> s_loss = Declare.Share("--loss", "The probability that a message is lost.");

    private static readonly Option<double> s_crash =
        Declare.Share("--crash", "The share of nodes that are dead from the start, without the others knowing it.");

    private static readonly Option<string> s_latency = Declare.Choice(
        "--latency",
        "The distribution of the latency, whose mean is the unit of time. With none, messages arrive at once.",
        ["none", "constant", "uniform", "exponential", "lognormal"]);

    private static readonly Option<string> s_repair = Declare.Choice(
        "--repair",
        "With yes, the library's code runs with repair by digests, also in rounds. With no, there is no repair.",
        ["yes", "no"]);

    private static readonly Option<int> s_payload = Declare.Number(
        "--payload",
        "The bytes of the rumor. Real nodes stripe payloads above 64 KiB (see the experiment large); here they "
        + "travel as one copy along a tree.",
        1_024);

    private static readonly Option<ulong> s_seed = Declare.Seed();

    private static readonly Option<double> s_unit = Declare.Number(
        "--unit",
        "For the library's code only: the mean latency in milliseconds. The library's intervals relate to it: "
        + "repair runs every 100 ms.",
        new SpreadEngineOptions().MeanLatency.TotalMilliseconds,
        0.001,
        3_600_000);

    private static readonly Option<double> s_upload = Declare.Number(
        "--upload",
        "For the library's code only: the upload limit of a node in Mb/s, above which messages wait. 0 means no "
        + "limit.",
        0,
        0,
        1e9);

    private static readonly Option<double?> s_noticed = Declare.OptionalNumber<double>(
        "--noticed",
        "For the library's code only: remove dead nodes from all views after this many latencies. By default they "
        + "stay.");

    private static readonly Option<int> s_rumors =
        Declare.Number("--rumors", "For the library's code only: the number of rumors.", 1);

    private static readonly Option<int> s_warmup = Declare.Number(
        "--warmup",
        "For the library's code only: the number of first rumors that do not count. The results are means over the "
        + "rest.",
        0);

    private static readonly Option<int> s_senders =
        Declare.Number("--senders", "For the library's code only: the number of nodes that publish in turn.", 1);

    private static readonly Option<double> s_interval =
        Declare.Number("--interval", "For the library's code only: the number of latencies between two rumors.", 1.0);

    private static readonly Option[] s_ofEngine =
        [s_unit, s_upload, s_noticed, s_rumors, s_warmup, s_senders, s_interval];

    public static IReadOnlyList<Option> Options { get; } =
    [
        s_strategy, s_mode, s_fanout, s_kind, s_stop, s_k, s_nodes, s_trials, s_loss, s_crash, s_latency, s_repair,
        s_payload, s_seed, .. s_ofEngine,
    ];

    public static SpreadRun Read(ParseResult arguments)
    {
        string name = arguments.GetRequiredValue(s_strategy);
        SpreadOptions options = new()
        {
            Fanout = ReadFanout(name, arguments),
            Nodes = arguments.GetValue(s_nodes),
            Trials = arguments.GetValue(s_trials),
            Loss = arguments.GetValue(s_loss),
            Crash = arguments.GetValue(s_crash),
            Seed = arguments.GetValue(s_seed),
            PayloadBytes = arguments.GetValue(s_payload),
            Latency = arguments.GetValue(s_latency) is { } latency ? ToEnum<SpreadLatency>(latency) : null,
        };
        RefuseForeign(name, arguments);
        options = ReadOwn(name, options, arguments);
        bool? repair = arguments.GetValue(s_repair) is { } answer ? answer == "yes" : null;
        SpreadRun run = SpreadRuns.Create(name, options, repair);
        if (run.Options.Code is not null)
        {
            run = run with { Options = run.Options with { Engine = ReadEngine(run.Options.Engine, arguments) } };
        }
        else if (Array.Find(s_ofEngine, arguments.Has) is { } engine)
        {
            throw new UsageException(
                $"{engine.Name} belongs to the shipped code, and this run is a model: add --repair yes, or choose "
                + "plumtree, tree, antientropy or auto.");
        }

        try
        {
            run.Options.Validate();
        }
        catch (ArgumentException problem)
        {
            throw new UsageException(InOptions(problem.Message));
        }

        return run;
    }

    /// <summary>Says what the model says of its properties by the options that were typed.</summary>
    private static string InOptions(string problem)
    {
        (string Property, string Option)[] names =
        [
            (nameof(SpreadOptions.Nodes), "--nodes"), (nameof(SpreadOptions.Trials), "--trials"),
            (nameof(SpreadOptions.StopCount), "--k"), (nameof(SpreadOptions.PayloadBytes), "--payload"),
            (nameof(SpreadOptions.Fanout), "--fanout"), (nameof(SpreadEngineOptions.NoticedAfter), "--noticed"),
            (nameof(SpreadEngineOptions.Rumors), "--rumors"), (nameof(SpreadEngineOptions.WarmUp), "--warmup"),
            (nameof(SpreadEngineOptions.Senders), "--senders"), (nameof(SpreadEngineOptions.Interval), "--interval"),
        ];
        return names.Aggregate(
            problem,
            static (text, name) => text
                .Replace($"{name.Property} must", $"{name.Option} must", StringComparison.Ordinal)
                .Replace($"{name.Property} ×", $"{name.Option} ×", StringComparison.Ordinal));
    }

    private static Fanout? ReadFanout(string name, ParseResult arguments)
    {
        if (name is "broadcast" or "plumtree" && arguments.Has(s_fanout))
        {
            throw new UsageException($"--fanout is not an option of {name}: it has none.");
        }

        return arguments.GetValue(s_fanout);
    }

    private static Fanout ParseFanout(string text) =>
        Fanout.TryParse(text, out Fanout? fanout)
            ? fanout
            : throw new UsageException($"--fanout '{text}' is not a count, log, log+2 or a share such as 0.999.");

    private static void RefuseForeign(string name, ParseResult arguments)
    {
        if (name != "push" && arguments.Has(s_mode))
        {
            throw new UsageException(
                $"--mode belongs to push, not to {name}: "
                + (name == "rumor" ? "--kind, --stop and --k say when a node stops." : "it knows one mode only."));
        }

        if (name != "rumor" && Array.Find<Option>([s_kind, s_stop, s_k], arguments.Has) is { } option)
        {
            throw new UsageException(
                $"{option.Name} belongs to rumor, not to {name}: it says when a node loses interest.");
        }
    }

    /// <summary>Reads what belongs to one strategy.</summary>
    private static SpreadOptions ReadOwn(string name, SpreadOptions options, ParseResult arguments) => name switch
    {
        "push" => options with { Mode = ToEnum<PushMode>(arguments.GetRequiredValue(s_mode)) },
        "rumor" => options with
        {
            Kind = ToEnum<MongeringKind>(arguments.GetRequiredValue(s_kind)),
            Stop = ToEnum<MongeringStop>(arguments.GetRequiredValue(s_stop)),
            StopCount = arguments.GetValue(s_k),
        },
        _ => options,
    };

    private static T ToEnum<T>(string name)
        where T : struct, Enum => Enum.Parse<T>(name, ignoreCase: true);

    private static SpreadEngineOptions ReadEngine(SpreadEngineOptions engine, ParseResult arguments)
    {
        double upload = arguments.GetValue(s_upload);
        return engine with
        {
            MeanLatency = TimeSpan.FromMilliseconds(arguments.GetValue(s_unit)),
            UploadBytesPerSecond = upload > 0 ? upload * 1e6 / 8 : null,
            NoticedAfter = arguments.GetValue(s_noticed),
            Rumors = arguments.GetValue(s_rumors),
            WarmUp = arguments.GetValue(s_warmup),
            Senders = arguments.GetValue(s_senders),
            Interval = arguments.GetValue(s_interval),
        };
    }
}
