using System.Globalization;
using NodeGroups.Benchmarks.Links;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Measures the backplanes of NodeGroups and Redis in turns, and prints the medians.</summary>
internal static class SideBySide
{
    /// <param name="redisProgram">The path of redis-server; null to search the <c>PATH</c>.</param>
    /// <param name="rounds">The number of rounds for each backplane.</param>
    /// <param name="measure">Runs one round, in servers that have just started.</param>
    /// <param name="cancellationToken">Cancels the waiting for the servers.</param>
    /// <param name="delays">The network of the backplanes; null for plain loopback.</param>
    public static void Run(
        string? redisProgram,
        int rounds,
        Func<Farm, IReadOnlyList<Figure>> measure,
        CancellationToken cancellationToken,
        DelayedNetwork? delays = null)
    {
        BrokerServer? redis = StartRedis(redisProgram);
        List<Figure> ours = [];
        List<Figure> theirs = [];
        try
        {
            for (int round = 1; round <= rounds; round++)
            {
                ours.AddRange(RunRound(round, address: null));
                theirs.AddRange(redis is null ? [] : RunRound(round, redis.Address));
            }
        }
        finally
        {
            redis?.DisposeAsync().AsTask().Finish(CancellationToken.None);
        }

        Print(ours, theirs);

        IReadOnlyList<Figure> RunRound(int round, string? address)
        {
            using Farm farm = new(address, network: null, cancellationToken, delays);
            IReadOnlyList<Figure> figures = measure(farm);
            Console.WriteLine($"round {round}, {(address is null ? "NodeGroups" : "Redis")}: "
                + string.Join("  ", figures.Select(static figure => Text(figure.Value, figure.Format))));
            return figures;
        }
    }

    private static BrokerServer? StartRedis(string? program)
    {
        try
        {
            return BrokerServer.StartRedisAsync(program).Finish(CancellationToken.None);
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
