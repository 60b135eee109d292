// Tests the library with NodeGroups.Testing: whole nodes under random faults, in virtual time.
using NodeGroups.Campaign;
using NodeGroups.Harness;

try
{
    return CommandRunner.Run(CommandRunner.Parse(CampaignCommands.Root, args), Console.Out, Console.Error);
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
