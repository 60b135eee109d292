using System.CommandLine;
using System.Diagnostics;
using System.Runtime;
using NodeGroups.Benchmarks.Carriers;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Growth;

/// <summary>Declares the command <c>sizes</c>, and prints its table.</summary>
internal static class SizesCommand
{
    private const string Description = """
        Measures each feature at a usual size, and at ten and a hundred times that size. All nodes run in this process,
        over TCP on loopback, except for the busy groups. The figures are those of one operation, for all nodes
        together. Each growth is the ratio to the row above.
        """;

    private static readonly Option<string> s_only =
        Declare.Text("--only", "Runs only the rows that contain this text.");
    private static readonly Option<double> s_scale = Declare.Positive("--scale", "Multiplies the usual sizes.", 1, 100);
    private static readonly Option<int> s_steps = Declare.Number("--steps", "The number of sizes.", 3, 1, 3);
    private static readonly Option<double> s_seconds =
        Declare.Positive("--seconds", "How long each size warms up, and is then measured.", 0.5, 60);

    public static Command Create()
    {
        Command command = new("sizes", Description) { s_only, s_scale, s_steps, s_seconds };
        command.SetAction(static (arguments, _) => RunAsync(arguments));
        return command;
    }

    private static IEnumerable<Row> ListRows()
    {
        yield return new("call, raw bytes", 1000, PayloadWorkloads.CallAsync);
        yield return new("call, raw bytes, gRPC", 1000, static (load, bytes) =>
        {
            byte[] argument = new byte[bytes];
            return PayloadWorkloads.CallGrpcAsync(load, grpc => grpc.CallAsync(argument));
        });
        foreach ((string name, string sample) in PayloadWorkloads.Texts)
        {
            yield return new($"call, {name}", 1000, (load, bytes) =>
                PayloadWorkloads.CallAsync(load, PayloadWorkloads.CreateText(sample, bytes)));
            yield return new($"call, {name}, gRPC", 1000, (load, bytes) =>
            {
                string text = PayloadWorkloads.CreateText(sample, bytes);
                return PayloadWorkloads.CallGrpcAsync(load, grpc => grpc.CallAsync(text));
            });
        }

        yield return new("callback, English", 1000, static (load, bytes) => PayloadWorkloads.InvokeCallbackAsync(
            load, PayloadWorkloads.CreateText(PayloadWorkloads.Texts[0].Sample, bytes)));
        yield return new("gossip to four", 5000, static (load, bytes) =>
            PayloadWorkloads.SendAsync(load, bytes, static node => new GossipCarrier(node, "auto")));
        yield return new("channel to four", 5000, static (load, bytes) =>
            PayloadWorkloads.SendAsync(load, bytes, static node => new ChannelCarrier(node)));
        yield return new("cache write", 1000, PayloadWorkloads.WriteCacheAsync);
        yield return new("join among groups", 10, CountWorkloads.JoinAsync);
        yield return new(
            "message among busy groups", 10, static (_, groups) => CountWorkloads.PublishInGroupsAsync(groups));
        yield return new("subscription among others", 100, CountWorkloads.SubscribeAsync);
        yield return new("shared value among others", 160, CountWorkloads.WriteValueAsync);
        yield return new("owner call among jobs", 10, CountWorkloads.CallOwnerAsync);
    }

    private static async Task RunAsync(ParseResult arguments)
    {
        TimeSpan duration = TimeSpan.FromSeconds(arguments.GetValue(s_seconds));
        string only = arguments.GetValue(s_only) ?? string.Empty;
        Console.WriteLine("| Operation | Size | CPU, µs | Growth | Allocated, bytes | Growth | Sent, bytes | Growth |");
        Console.WriteLine("| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |");
        foreach (Row row in ListRows().Where(row => row.Name.Contains(only, StringComparison.Ordinal)))
        {
            int size = Math.Max(1, (int)(row.UsualSize * arguments.GetValue(s_scale)));

            await row.WarmUpAsync(size, duration);
            Cost? smaller = null;
            for (int step = 0; step < arguments.GetValue(s_steps); step++, size *= 10)
            {
                Cost cost = await row.MeasureAsync(size, duration);
                Console.WriteLine($"| {row.Name} | {size:N0} | {Describe(cost.Microseconds, smaller?.Microseconds)} "
                    + $"| {Describe(cost.Allocated, smaller?.Allocated)} | {Describe(cost.Sent, smaller?.Sent)} |");
                smaller = cost;
            }
        }
    }

    /// <summary>Returns two cells: a figure and its growth. Both are empty for a figure that is not measured.</summary>
    private static string Describe(double figure, double? before) =>
        figure < 0.5 ? "|" : $"{figure:N0} | {(before >= 0.5 ? figure / before : null):F1}";

    private sealed record Row(string Name, int UsualSize, Func<Workload, int, Task<Cost>> Run)
    {
        /// <summary>Runs the row until the runtime has optimized its code, but at most twice.</summary>
        public async Task WarmUpAsync(int size, TimeSpan duration)
        {
            for (int run = 0; run < 2; run++)
            {
                (long compiled, Stopwatch time) = (JitInfo.GetCompiledMethodCount(), Stopwatch.StartNew());
                await MeasureAsync(size, duration);
                if (Compilation.HasSettled(JitInfo.GetCompiledMethodCount() - compiled, processes: 1, time.Elapsed))
                {
                    return;
                }
            }
        }

        public async Task<Cost> MeasureAsync(int size, TimeSpan duration)
        {
            await using Workload load = new(duration);
            return await Run(load, size);
        }
    }
}
