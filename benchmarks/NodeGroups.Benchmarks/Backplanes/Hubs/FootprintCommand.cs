using System.CommandLine;
using System.Diagnostics;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Measures what a backplane adds to a web application that starts and then rests.</summary>
internal static class FootprintCommand
{
    public static Command Create()
    {
        Option<string> program = Declare.Text("--redis", "The path of redis-server, if it is not on the PATH.");
        Option<double> seconds = Declare.Positive("--seconds", "How long the servers settle, and then rest.", 45, 600);
        Command command = new("footprint", "Measures resting servers without a backplane, with ours and with Redis.")
        {
            program, seconds,
        };
        command.SetInterruptibleAction((arguments, cancellationToken) =>
        {
            TimeSpan rest = TimeSpan.FromSeconds(arguments.GetValue(seconds));
            RunAsync(arguments.GetValue(program), rest, cancellationToken).GetAwaiter().GetResult();
            return 0;
        });
        return command;
    }

    private static async Task RunAsync(string? redisProgram, TimeSpan rest, CancellationToken token)
    {
        await using BrokerServer redis = await BrokerServer.StartRedisAsync(redisProgram);

        // The first clients of this process compile their code, which is not a server's time.
        new Farm(redis: null, network: null, token).Dispose();

        Stopwatch starting = Stopwatch.StartNew();
        List<double> starts = [];
        using Farm without = Timed(new Farm(redis: null, network: null, token, options: "--alone"));
        using Farm ours = Timed(new Farm(redis: null, network: null, token));
        using Farm theirs = Timed(new Farm(redis.Address, network: null, token));

        await Task.Delay(rest, token);
        double[] before = Average(static server => server.MeasureProcessorTime().TotalSeconds);
        await Task.Delay(rest, token);
        double[] after = Average(static server => server.MeasureProcessorTime().TotalSeconds);

        Console.WriteLine($"{"mean of three servers",-42}{"none",12}{"NodeGroups",12}{"Redis",12}");
        Print("seconds until the first client is served", starts);
        Print("% of a core at rest", after.Zip(before, (end, start) => 100 * (end - start) / rest.TotalSeconds));
        Print("resident memory, MiB", Average(static server => server.MeasureResidentBytes() / (1024.0 * 1024)));

        Farm Timed(Farm farm)
        {
            starts.Add(starting.Elapsed.TotalSeconds / Farm.Size);
            starting.Restart();
            return farm;
        }

        double[] Average(Func<ServerProcess, double> measure) =>
            Array.ConvertAll([without, ours, theirs], farm => farm.Servers.Average(measure));
    }

    private static void Print(string name, IEnumerable<double> values) =>
        Console.WriteLine($"{name,-42}{string.Concat(values.Select(static value => $"{value,12:N2}"))}");
}
