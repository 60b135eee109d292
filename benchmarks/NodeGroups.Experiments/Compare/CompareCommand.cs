using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Experiments;

/// <summary>The experiment <c>compare</c>: the tables and plots of docs/internals/measurements.md.</summary>
internal static class CompareCommand
{
    private static readonly (string Name, Func<Comparison, string> Run)[] Documented =
    [
        ("sizes", WhyNotSendToAll.Run),
        ("strategies", CostOfStrategies.Run),
    ];

    private static readonly Option<string> s_out =
        Declare.Text("--out", "The directory of the SVG images. The default is docs/plots.");

    private static readonly Option<string> s_page = Declare.Text(
        "--page",
        "The page whose generated parts are replaced, or 'no' to print the tables. The default is "
        + "docs/internals/measurements.md.");

    private static readonly Option<int?> s_largest = Declare.OptionalNumber(
        "--largest", "The largest group. The default is 1000000, or 1000 with --quick.", 100, 10_000_000);

    private static readonly Option<bool> s_quick = Declare.Flag(
        "--quick",
        "Run only small groups, which takes a minute or two. The tables are printed unless you give --page, and "
        + "plots are written only if you give --out.");

    private static readonly Option<ulong> s_seed = Declare.Seed();

    private static readonly Option<bool> s_json =
        Declare.Flag("--json", "Print one JSON object for each run instead of tables.");

    public static Experiment Command { get; } = new(
        "compare",
        "Runs every strategy over sizes, losses and crashes, and writes tables and plots.",
        [s_out, s_page, s_largest, s_quick, s_seed, s_json],
        Run);

    private static int Run(ParseResult arguments, TextWriter output, TextWriter error)
    {
        bool json = arguments.GetValue(s_json);
        bool quick = arguments.GetValue(s_quick);
        string? directory = arguments.GetValue(s_out) ?? (quick ? null : Path.Combine("docs", "plots"));
        string page = arguments.GetValue(s_page)
            ?? (quick ? "no" : Path.Combine("docs", "internals", "measurements.md"));
        int largest = arguments.GetValue(s_largest) ?? (quick ? 1_000 : 1_000_000);
        ulong seed = arguments.GetValue(s_seed);
        GeneratedPage? target = json || page == "no" ? null
            : GeneratedPage.Read(page, [.. Documented.Select(part => part.Name)]);
        Comparison comparison = new(seed, largest, directory, json ? output : null, error);
        foreach ((string name, Func<Comparison, string> run) in Documented)
        {
            string table = run(comparison);
            target?.Replace(name, table);
            if (!json && target is null)
            {
                output.WriteLine(table);
            }
        }

        target?.Save();
        string rounds = Coverage.Run(comparison);
        if (!json)
        {
            output.WriteLine(rounds);
        }

        return 0;
    }
}
