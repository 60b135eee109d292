using System.CommandLine;
using System.CommandLine.Help;
using NodeGroups.Harness;

namespace NodeGroups.Fuzzing;

/// <summary>Reads the command line, and runs the campaigns with instrumented code.</summary>
internal static class FuzzProgram
{
    private const string Description = """
        Damages real messages and gives them to the decoders of the library. Inputs that take new branches are damaged
        further. A finding is an input for which a decoder throws an exception that its callers do not handle, allocates
        more than 4 bytes for each byte of the input plus 4 KiB, or takes more than linear time.

        The exit code is 1 for a finding, 2 for invalid arguments, and otherwise 0.
        """;

    private static readonly Option<string> s_decoder =
        Declare.Text("--decoder", "Run only this decoder instead of all.");

    private static readonly Option<long> s_executions =
        Declare.Number("--executions", "The number of inputs for each decoder.", 1_000_000L);

    private static readonly Option<int> s_seconds = Declare.Number("--seconds", "The time for each decoder.", 3600);
    private static readonly Option<ulong> s_seed = Declare.Seed();
    private static readonly Option<bool> s_list = Declare.Flag("--list", "Print the names of the decoders.");

    public static Command Root { get; } = Create();

    public static int Start(string[] args) =>
        CommandRunner.Run(CommandRunner.Parse(Root, args), Console.Out, Console.Error);

    private static Command Create()
    {
        Command root = new("NodeGroups.Fuzzing", Description)
        {
            s_decoder, s_executions, s_seconds, s_seed, s_list, new HelpOption(),
        };
        root.SetAction(Run);
        return root;
    }

    private static int Run(ParseResult arguments)
    {
        using InstrumentedContext context = new();
        Func<string?, long, TimeSpan, ulong, bool, int> run = context.Find(typeof(CampaignCommand))
            .GetMethod(nameof(CampaignCommand.Run))!.CreateDelegate<Func<string?, long, TimeSpan, ulong, bool, int>>();
        return run(
            arguments.GetValue(s_decoder),
            arguments.GetValue(s_executions),
            TimeSpan.FromSeconds(arguments.GetValue(s_seconds)),
            arguments.GetValue(s_seed),
            arguments.GetValue(s_list));
    }
}
