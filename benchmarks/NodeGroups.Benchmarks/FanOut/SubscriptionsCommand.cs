using System.CommandLine;
using System.Diagnostics;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.FanOut;

/// <summary>Measures what a message costs a node whose many subscriptions are paused.</summary>
internal static class SubscriptionsCommand
{
    private static readonly Option<int> s_messages =
        Declare.Number("--messages", "The messages of a round.", 2000, 1, 60_000);
    private static readonly Option<int> s_most =
        Declare.Number("--most", "The largest number of subscriptions.", 10_000, 10, 100_000);
    private static readonly Topic<ReadOnlyMemory<byte>> s_rows = Topic.CreateBytes("rows");

    public static Command Create()
    {
        Command command = new(
            "subscriptions",
            "Measures the time and memory of messages for paused subscriptions. "
            + "DOTNET_GCHeapHardLimit=C000000 gives it a small heap.")
        {
            s_messages, s_most,
        };
        command.SetAction(
            static (arguments, _) => RunAsync(arguments.GetValue(s_most), arguments.GetValue(s_messages)));
        return command;
    }

    private static async Task RunAsync(int most, int messages)
    {
        // The first rounds compile the code.
        await MeasureAsync(most / 10, messages, bytes: 200);
        await MeasureAsync(most / 10, messages, bytes: 50_000);
        Console.WriteLine("subscriptions    bytes  ns per delivery  MiB in use  dropped");
        foreach (int bytes in (int[])[200, 50_000])
        {
            Console.WriteLine(await MeasureAsync(most / 10, messages, bytes));
            Console.WriteLine(await MeasureAsync(most, messages, bytes));
        }
    }

    private static async Task<string> MeasureAsync(int count, int messages, int bytes)
    {
        await using INode node = await Node.StartAsync(new NodeOptions());
        ISubscription<ReadOnlyMemory<byte>>[] subscriptions =
            [.. Enumerable.Range(0, count).Select(_ => node.All.Subscribe(s_rows))];
        byte[] row = new byte[bytes];
        long before = GC.GetTotalMemory(forceFullCollection: true);
        long started = Stopwatch.GetTimestamp();
        for (int i = 0; i < messages; i++)
        {
            await node.All.GossipAsync(s_rows, row);
        }

        double nanoseconds = Stopwatch.GetElapsedTime(started).TotalNanoseconds / messages / count;
        double mebibytes = (GC.GetTotalMemory(forceFullCollection: true) - before) / 1024.0 / 1024;
        double dropped = subscriptions.Average(static one => one.Dropped) / messages;
        await Task.WhenAll(subscriptions.Select(static one => one.DisposeAsync().AsTask()));
        return $"{count,13:N0}{bytes,9:N0}{nanoseconds,17:F0}{mebibytes,12:F1}{dropped,9:P0}";
    }
}
