using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Compares the backplanes with many clients, where writing to the connections is most of the work.</summary>
internal static class ClientsCommand
{
    private const string Description = """
        Measures three servers with many clients in one group, beside the Redis backplane.

        A delivery is one message at one client. CPU time and heap are those of the three servers, without
        Redis and the clients. The exit code is 1 if a client misses a message, or gets one twice.
        """;

    public static Command Create()
    {
        Option<int> clients =
            Declare.Number("--clients", "The number of clients of all servers together.", 3000, 2 * Farm.Size, 15_000);
        Option<string> program = Declare.Text("--redis", "The path of redis-server, if it is not on the PATH.");
        Option<int> rounds = Declare.Number("--rounds", "The number of rounds for each backplane.", 3, 1, 100);
        Option<double> seconds = Declare.Positive("--seconds", "How long to send for a figure.", 2, 60);
        Command command = new("clients", Description) { clients, program, rounds, seconds };
        command.SetInterruptibleAction((arguments, cancellationToken) =>
        {
            TimeSpan duration = TimeSpan.FromSeconds(arguments.GetValue(seconds));
            SideBySide.Run(
                arguments.GetValue(program),
                arguments.GetValue(rounds),
                farm => new ClientsRound(farm, arguments.GetValue(clients), duration, cancellationToken).Run(),
                cancellationToken);
            Console.WriteLine($"Each of the {arguments.GetValue(clients):N0} clients got every message once.");
            return 0;
        });
        return command;
    }
}
