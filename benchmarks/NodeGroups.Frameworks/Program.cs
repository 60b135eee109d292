using NodeGroups.Frameworks;
using NodeGroups.Harness;

if (args is [MemberProgram.Name, .. string[] settings])
{
    await MemberProgram.RunAsync(settings);
    return 0;
}

return CommandRunner.Run(CommandRunner.Parse(ComparisonCommand.Create(), args), Console.Out, Console.Error);
