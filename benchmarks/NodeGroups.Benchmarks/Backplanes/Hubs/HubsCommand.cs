using System.CommandLine;
using System.Globalization;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Experiments;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Measures the backplanes of NodeGroups and Redis in turns.</summary>
internal static class HubsCommand
{
    public static Command Create()
    {
        Option<string> program = Declare.Text("--redis", "The path of redis-server, if it is not on the PATH.");
        Option<int> rounds = Declare.Number("--rounds", "The number of rounds for each backplane.", 3, 1, 100);
        Option<double> seconds = Declare.Positive("--seconds", "How long to send for a rate.", 1.5, 60);
        Option<int> messages = Declare.Number("--messages", "The number of messages for a time.", 1000, 1, 100_000);
        Command command = new("hubs", "Measures three servers with a client each, beside the Redis backplane.")
        {
            program, rounds, seconds, messages,
        };
        command.SetInterruptibleAction((arguments, cancellationToken) =>
        {
            RedisServer? redis = StartRedis(arguments.GetValue(program));
            List<Figure> ours = [];
            List<Figure> theirs = [];
            try
            {
                for (int round = 1; round <= arguments.GetValue(rounds); round++)
                {
                    ours.AddRange(Measure(round, address: null));
                    theirs.AddRange(redis is null ? [] : Measure(round, redis.Address));
                }
            }
            finally
            {
                redis?.DisposeAsync().AsTask().Finish(CancellationToken.None);
            }

            Print(ours, theirs);
            return 0;

            IReadOnlyList<Figure> Measure(int round, string? address)
            {
                using Farm farm = new(address, network: null, cancellationToken);
                TimeSpan duration = TimeSpan.FromSeconds(arguments.GetValue(seconds));
                IReadOnlyList<Figure> figures =
                    new HubRound(farm, duration, arguments.GetValue(messages), cancellationToken).Run();
                Console.WriteLine($"round {round}, {(address is null ? "NodeGroups" : "Redis")}: "
                    + string.Join("  ", figures.Select(static figure => Text(figure.Value, figure.Format))));
                return figures;
            }
        });
        return command;
    }

    private static RedisServer? StartRedis(string? program)
    {
        try
        {
            return RedisServer.StartAsync(program).Finish(CancellationToken.None);
        }
        catch (UsageException problem) when (program is null)
        {
            Console.WriteLine($"{problem.Message} This run measures only NodeGroups.");
            return null;
        }
    }

    private static void Print(List<Figure> ours, List<Figure> theirs)
    {
        Console.WriteLine();
        Console.WriteLine($"{"median of the rounds",-42}{"NodeGroups",12}{"Redis",12}{"ratio",8}");
        foreach ((string name, _, string format) in ours.DistinctBy(static figure => figure.Name))
        {
            double? our = MedianOf(ours, name);
            double? their = MedianOf(theirs, name);
            double? ratio = their > 0 ? our / their : null;
            Console.WriteLine($"{name,-42}{Text(our, format),12}{Text(their, format),12}{Text(ratio, "N2"),8}");
        }
    }

    private static double? MedianOf(List<Figure> figures, string name) => figures.Count == 0
        ? null
        : figures.Where(figure => figure.Name == name).Select(static figure => figure.Value).Median();

    private static string Text(double? value, string format) =>
        value?.ToString(format, CultureInfo.InvariantCulture) ?? "-";
}
