using System.CommandLine;
using System.CommandLine.Help;
using NodeGroups.Benchmarks.Backplanes;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Harness;

namespace NodeGroups.Frameworks;

/// <summary>Measures NodeGroups, Akka.NET and Orleans in turns, and prints the medians.</summary>
internal static class ComparisonCommand
{
    // A kill and a freeze have to leave a majority.
    private static readonly Option<int> s_members = Declare.Number("--members", "The processes of each cluster.", 5, 5, 20);
    private static readonly Option<int> s_rounds = Declare.Number("--rounds", "The turns of each framework.", 3, 1, 20);
    private static readonly Option<int> s_warmUp = Declare.Number("--warm-up", "The most seconds of a warm-up.", 90, 0, 600);
    private static readonly Option<string> s_redis = Declare.Text("--redis", "The path of redis-server for Orleans, if it is not on the PATH.");

    public static Command Create()
    {
        Command command = new("NodeGroups.Frameworks", "Compares NodeGroups with Akka.NET and Orleans.")
        {
            new HelpOption(), s_members, s_rounds, s_warmUp, s_redis,
        };
        command.SetInterruptibleAction(static (arguments, token) => RunAsync(arguments, token).GetAwaiter().GetResult());
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken token)
    {
        await using BrokerServer redis = await BrokerServer.StartRedisAsync(arguments.GetValue(s_redis));
        List<(string Framework, Figure Figure)> results = [];
        for (int round = 1; round <= arguments.GetValue(s_rounds); round++)
        {
            foreach (string framework in MemberProgram.Frameworks)
            {
                List<Figure> figures = await new Round(
                    hasShortTimers => new MemberProcesses(framework, arguments.GetValue(s_members), redis.Address, hasShortTimers, token),
                    TimeSpan.FromSeconds(arguments.GetValue(s_warmUp))).RunAsync();
                Console.WriteLine($"round {round}, {framework}: {string.Join("  ", figures.Select(static one => one.Value.ToString(one.Format, null)))}");
                results.AddRange(figures.Select(figure => (framework, figure)));
            }
        }

        Console.WriteLine($"\n{"median of the rounds",-44}{string.Concat(MemberProgram.Frameworks.Select(static name => $"{name,12}"))}");
        foreach (IGrouping<string, (string Framework, Figure Figure)> row in results.GroupBy(static result => result.Figure.Name))
        {
            IEnumerable<string> cells = row.GroupBy(static result => result.Framework, static result => result.Figure)
                .Select(static rounds => rounds.Select(static one => one.Value).Median().ToString(rounds.First().Format, null).PadLeft(12));
            Console.WriteLine($"{row.Key,-44}{string.Concat(cells)}");
        }

        return 0;
    }
}
