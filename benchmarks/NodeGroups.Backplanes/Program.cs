// Measures the SignalR backplane: beside Redis, under faults, and with many servers and groups.
using System.CommandLine;
using NodeGroups.Backplanes;
using NodeGroups.Experiments;

using EarlyEnd end = new(Timeout.InfiniteTimeSpan);
RootCommand root = new("Measures the SignalR backplane.")
{
    HubsCommand.Create(end.Token),
    FaultsCommand.Create(end.Token),
    RoutingCommand.Create(end.Token),
    ServerCommand.Create(),
};
try
{
    return CommandRunner.Run(CommandRunner.Parse(root, args), Console.Out, Console.Error);
}
catch (Exception failure)
{
    // Without a handler, the runtime would end the program before it has removed its servers and hosts.
    Console.Error.WriteLine(end.Token.IsCancellationRequested ? "The run was interrupted." : failure.ToString());
    return 1;
}
