// Tests the library with NodeGroups.Testing: whole nodes under random faults, in virtual time.
using System.CommandLine;
using NodeGroups.Campaign;
using NodeGroups.Experiments;

RootCommand root = new("Runs whole nodes with an application in virtual time, and checks what the manual promises.")
{
    FaultsCommand.Create(
        "faults",
        "Runs services, schedules, callbacks, calls and messages under random faults.",
        FaultScenario.RunAsync),
    FaultsCommand.Create("values", "Writes shared values under random faults.", ValueScenario.RunAsync),
    FaultsCommand.Create("owners", "Shares the work on keys under random faults.", OwnerScenario.RunAsync),
    FaultsCommand.Create("hubs", "Sends through a channel and a hub under random faults.", HubScenario.RunAsync),
    FaultsCommand.Create("caches", "Invalidates both kinds of cache under random faults.", CacheScenario.RunAsync),
    ScaleCommand.Create(),
    YearCommand.Create(),
    LossCommand.Create(),
    SpeedCommand.Create(),
};
try
{
    return CommandRunner.Run(CommandRunner.Parse(root, args), Console.Out, Console.Error);
}
catch (NodeGroups.Testing.TestClusterException failure)
{
    // The replay of a long run takes as long as the run.
    string file = Path.GetTempFileName();
    File.WriteAllLines(file, failure.Transcript);
    Console.WriteLine(failure.Message);
    Console.WriteLine($"The last {failure.Transcript.Count} lines are in {file}.");
    return 1;
}
