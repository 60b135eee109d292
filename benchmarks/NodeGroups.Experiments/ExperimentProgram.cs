using System.CommandLine;
using System.CommandLine.Help;
using System.Globalization;

namespace NodeGroups.Experiments;

/// <summary>Chooses the experiment that the arguments name.</summary>
internal static class ExperimentProgram
{
    /// <summary>Gets what this program can be as a child of an experiment.</summary>
    private static NodeHostOptions Host => new()
    {
        StartActions =
        {
            [StreamNode.StartAction] = async (node, name, token) =>
                await StreamNode.JoinAsync(node, name!, Delivery.MessageOrder.Publisher, token),
        },
    };

    /// <summary>Runs an experiment, or what one has started this program for.</summary>
    public static int Start(string[] args)
    {
        if (NodeHost.IsSpawned(args))
        {
            return NodeHost.RunAsync(args, Host).GetAwaiter().GetResult();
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
        ParseResult arguments =
            CommandRunner.Parse(ExperimentList.Root, args is ["help", .. string[] rest] ? [.. rest, "--help"] : args);
        try
        {
            int code = CommandRunner.Run(arguments, output, error);
            if (arguments is { Action: HelpAction, CommandResult.Command: Experiment { Details: { } details } })
            {
                output.WriteLine(details);
            }

            return code;
        }
        catch (Exception problem) when (problem is SpawnFailedException or CallFailedException
            or OperationCanceledException or IOException)
        {
            error.WriteLine($"The experiment could not be run: {problem.Message}");
            return 1;
        }
    }
}
