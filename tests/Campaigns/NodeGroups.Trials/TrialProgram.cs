using System.Globalization;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>Chooses the trial that the arguments name.</summary>
internal static class TrialProgram
{
    /// <summary>Runs a trial, or what one has started this program for.</summary>
    public static int Start(string[] args)
    {
        if (NodeHost.IsSpawned(args))
        {
            return NodeHost.RunAsync(args).GetAwaiter().GetResult();
        }

        if (args is [HostNode.Switch or Strangers.Switch, ..])
        {
            int[] numbers = [.. args[1..].Select(number => int.Parse(number, CultureInfo.InvariantCulture))];
            Task<int> end = args[0] == HostNode.Switch
                ? HostNode.RunAsync(numbers[0], numbers[1], numbers[2])
                : Strangers.RunAsync(numbers[0], numbers[1], numbers[2], numbers[3]);
            return end.GetAwaiter().GetResult();
        }

        if (args is [TogetherCommand.InstanceSwitch, { } folder, { } nodes])
        {
            return TogetherCommand.RunInstanceAsync(folder, int.Parse(nodes, CultureInfo.InvariantCulture))
                .GetAwaiter().GetResult();
        }

        return args is [OrphanCommand.ParentSwitch, { } children]
            ? OrphanCommand.RunParentAsync(int.Parse(children, CultureInfo.InvariantCulture)).GetAwaiter().GetResult()
            : Run(args, Console.Out, Console.Error);
    }

    public static int Run(string[] args, TextWriter output, TextWriter error)
    {
        try
        {
            return CommandRunner.RunExperiment(TrialList.Root, args, output, error);
        }
        catch (Exception problem) when (problem is SpawnFailedException or CallFailedException
            or OperationCanceledException or IOException)
        {
            error.WriteLine($"The trial could not be run: {problem.Message}");
            return 1;
        }
    }
}
