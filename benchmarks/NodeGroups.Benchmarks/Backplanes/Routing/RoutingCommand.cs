using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Measures the traffic and the memory of groups.</summary>
internal static class RoutingCommand
{
    public static Command Create()
    {
        Option<int[]> sizes = Declare.Parsed<int[]>(
            "--servers",
            "The numbers of servers, each from 2 to 100, with commas between them. The default is 10,30.",
            static text => [.. text.Split(',').Select(static one => Declare.ParseNumber("--servers", one, 2, 100))]);
        Option<int> groups = Declare.Number("--groups", "The number of quiet groups.", 10_000, 2, 1_000_000);
        Option<double> seconds = Declare.Positive("--seconds", "How long to send to busy groups.", 6, 600);
        Option<int> churn = Declare.Number(
            "--churn", "The number of groups that come and go.", 1_000_000, 0, 100_000_000);

        // Mutes end within 4 seconds, but pools keep their arrays for longer.
        Option<double> rest = Declare.Positive("--rest", "The seconds until the memory is measured again.", 25, 600);
        Command command = new("routing", "Measures the traffic and memory of groups, with servers in one process.")
        {
            sizes, groups, seconds, churn, rest,
        };
        command.SetInterruptibleAction((arguments, cancellationToken) =>
        {
            // First, while the heap holds nothing of other servers.
            if (arguments.GetValue(churn) > 0)
            {
                GroupChurn.Run(
                    arguments.GetValue(churn), TimeSpan.FromSeconds(arguments.GetValue(rest)), cancellationToken);
            }

            foreach (int size in arguments.GetValue(sizes) is { Length: > 0 } given ? given : [10, 30])
            {
                using SenderMetrics metrics = new(StandInServers.SenderName);
                using StandInServers servers = new(size, cancellationToken);
                new GroupTraffic(servers, metrics, cancellationToken)
                    .Run(arguments.GetValue(groups), TimeSpan.FromSeconds(arguments.GetValue(seconds)));
            }

            return 0;
        });
        return command;
    }
}
