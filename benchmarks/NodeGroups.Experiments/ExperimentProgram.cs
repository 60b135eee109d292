using NodeGroups.Harness;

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

        return Run(args, Console.Out, Console.Error);
    }

    public static int Run(string[] args, TextWriter output, TextWriter error)
    {
        try
        {
            return CommandRunner.RunExperiment(ExperimentList.Root, args, output, error);
        }
        catch (Exception problem) when (problem is SpawnFailedException or CallFailedException
            or OperationCanceledException or IOException)
        {
            error.WriteLine($"The experiment could not be run: {problem.Message}");
            return 1;
        }
    }
}
