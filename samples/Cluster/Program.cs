// The sample cluster. Without arguments, it compares gossip with sending to every member, on nodes with a limited upload.
// With options, it starts nodes over real TCP, sends messages to all, calls a group, kills nodes, and stops the rest.
// It then prints the time of each step, and compares a broadcast with a tree and with the default strategy.
// With --secure, a new key encrypts all connections.
// With --mode processes each node is a child process of this program. They start in milliseconds when it is native:
//   dotnet publish samples/Cluster -c Release -p:PublishAot=true
//   dotnet run -c Release --project samples/Cluster -- --mode processes --nodes 100 --host <the published Cluster>
// Without a linker, use -p:PublishProfile=ahead instead of -p:PublishAot=true: the runtime is compiled then.
// You can also run the published program itself.
using System.Runtime.InteropServices;
using System.Text.Json;
using Cluster;
using Cluster.Comparison;
using Cluster.Nodes;
using Cluster.Reports;
using NodeGroups;

if (NodeHost.IsSpawned(args))
{
    return await NodeHost.RunAsync(args, NodeCommands.Host);
}

if (args.Contains("--help") || args.Contains("-h"))
{
    Console.Out.Write(ClusterArguments.Usage);
    return ExitCodes.Success;
}

if (!ClusterArguments.TryParse(args, out ClusterArguments? arguments, out string? problem))
{
    Console.Error.WriteLine(ClusterArguments.ShortUsage);
    Console.Error.WriteLine($"error: {problem}");
    return ExitCodes.Usage;
}

if (SystemLimits.FindProblem(arguments) is { } tooLow)
{
    Console.Error.WriteLine($"error: {tooLow}");
    return ExitCodes.Failure;
}

if (TunedRestart.IsNeeded(arguments))
{
    return await TunedRestart.RunAsync(args);
}

using CancellationTokenSource stop = new();
void Stop(PosixSignalContext context)
{
    context.Cancel = true;
    stop.Cancel();
}

using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);

if (arguments.IsComparison)
{
    return await ComparisonRun.RunAsync(stop.Token);
}

if (!arguments.Json)
{
    Console.Out.WriteLine($"This runs a cluster of {arguments.Nodes} nodes on this machine, with no server.");
    Console.Out.WriteLine("Each node stands for one instance of an application.");
    if (arguments.HasSlowerTimes)
    {
        Console.Out.WriteLine(
            "So many overload one machine, so they probe every 5 s, and allow 20 s for a connection.");
    }

    if (SystemLimits.AreDescriptorsScarce(arguments))
    {
        Console.Out.WriteLine("File descriptors are scarce, so they close connections that are idle for 30 s.");
    }

    Console.Out.WriteLine();
}

IRunLog log = arguments.Json ? new PlainRunLog(Console.Error) : ConsoleRunLog.Create();
ClusterRun run = new(arguments, log);
ClusterReport report = await run.RunAsync(stop.Token);
if (arguments.Json)
{
    Console.Out.WriteLine(JsonSerializer.Serialize(report, ReportJson.Printed.ClusterReport));
}
else
{
    HumanReport.Write(report, arguments);
}

foreach (string failure in run.Problems)
{
    Console.Error.WriteLine($"failed: {failure}");
}

return stop.IsCancellationRequested ? ExitCodes.Interrupted
    : run.Problems.Count == 0 ? ExitCodes.Success
    : ExitCodes.Failure;
