using System.CommandLine;
using System.CommandLine.Help;

namespace NodeGroups.Experiments;

/// <summary>Lists the experiments, in the order of the help.</summary>
internal static class ExperimentList
{
    private const string Description = """
        Repeats the gossip experiments. 'help COMMAND' describes one of them. Progress goes to standard error.
        The exit code is 1 if a check failed or the experiment could not run, 2 for invalid arguments, and otherwise 0.
        """;

    public static Command Root { get; } = new("NodeGroups.Experiments", Description)
    {
        new HelpOption(),
        SpreadCommand.Command,
        CompareCommand.Command,
        SecuredCommand.Command,
        GrowthCommand.Command,
        PaceCommand.Command,
        StreamsCommand.Command,
    };
}
