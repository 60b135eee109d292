using System.CommandLine;
using System.CommandLine.Help;

namespace NodeGroups.Trials;

/// <summary>Lists the trials, in the order of the help.</summary>
internal static class TrialList
{
    private const string Description = """
        Runs trials that look for faults. 'help COMMAND' describes one of them. Progress goes to standard error.
        The exit code is 1 if a check failed or the trial could not run, 2 for invalid arguments, and otherwise 0.
        """;

    public static Command Root { get; } = new("NodeGroups.Trials", Description)
    {
        new HelpOption(),
        CutCommand.Command,
        FloodCommand.Command,
        PodsCommand.Command,
        OrphanCommand.Command,
        TogetherCommand.Command,
        StartsCommand.Command,
        OverloadCommand.Command,
        RatesCommand.Command,
        CompareCommand.Command,
        UpgradeCommand.Command,
        RotateCommand.Command,
        RecipesCommand.Command,
        PricesCommand.Command,
        DeploymentsCommand.Command,
        RestartsCommand.Command,
        BasketsCommand.Command,
        ServicesCommand.Command,
        RoutingCommand.Command,
        SickCommand.Command,
        FullCommand.Command,
        MemoryCommand.Command,
        LongRunCommand.Command,
        StressCommand.Command,
    };
}
