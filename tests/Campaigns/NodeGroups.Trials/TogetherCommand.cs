using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Threading.Channels;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary><c>together</c>: processes with the same settings start at one moment. They must become one cluster, and
/// run a job on one.</summary>
internal static class TogetherCommand
{
    public const string InstanceSwitch = "together-instance";

    private const int TriesPerFolder = 5;
    private const int LoneStarts = 7;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);
    private static readonly Option<int> s_times = Declare.Number("--times", "The number of tries.", 50, 1, 10_000);
    private static readonly Option<int> s_nodes = Declare.Number("--nodes", "The processes of a try.", 10, 2, 100);

    public static Experiment Command { get; } = new(
        "together", "Checks that processes with one seeds folder become one cluster.", [s_times, s_nodes], RunAsync)
    {
        Details = $"""
            Each try ends with a kill of all, so the next one finds their files. After {TriesPerFolder} tries, the folder is new.
            """,
    };

    /// <summary>Starts its node at the first line of its input, and prints what happens until the input ends.</summary>
    public static async Task<int> RunInstanceAsync(string folder, int nodes)
    {
        Console.WriteLine("waiting");
        Console.ReadLine();
        long start = Stopwatch.GetTimestamp();
        await using Node node = await Node.StartAsync(new NodeOptions { SeedsFolder = folder });
        Console.WriteLine($"ready {(long)Stopwatch.GetElapsedTime(start).TotalMilliseconds}");
        _ = node.RunOnOneAsync("job", static async token =>
        {
            Console.WriteLine("working");
            await Task.Delay(Timeout.Infinite, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Console.WriteLine("resting");
        });
        IGroup started = await node.JoinAsync("started");
        await started.WaitForMembersAsync(nodes);

        // A second worker would start within the time for a hand-over.
        await Task.Delay(TimeSpan.FromSeconds(nodes > 1 ? 3 : 0));
        Console.WriteLine("joined");
        await Console.OpenStandardInput().CopyToAsync(Stream.Null);
        return 0;
    }

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        DirectoryInfo root = Directory.CreateTempSubdirectory("nodegroups-together");
        try
        {
            int times = arguments.GetValue(s_times);
            List<long> starts = [];
            for (int i = 0; i < times; i++)
            {
                starts.Add(await TryAsync(Path.Combine(root.FullName, $"{i / TriesPerFolder}"), arguments.GetValue(s_nodes)));
                error.WriteLine($"Try {i + 1}: the last was ready after {starts[^1]} ms.");
            }

            output.WriteLine($"{times} of {times} tries gave one cluster and one job. "
                + $"The last process was ready after {Median(starts)} ms (median), {starts.Max()} ms (longest).");
            await CompareLoneStartsAsync(root, output);
            return 0;
        }
        catch (InvalidOperationException failure)
        {
            output.WriteLine(failure.Message);
            return 1;
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    private static async Task CompareLoneStartsAsync(DirectoryInfo root, TextWriter output)
    {
        List<long> listed = [];
        List<long> plain = [];
        for (int i = 0; i < LoneStarts; i++)
        {
            listed.Add(await TryAsync(Path.Combine(root.FullName, $"alone-{i}"), nodes: 1));
            plain.Add(await TryAsync(folder: string.Empty, nodes: 1));
        }

        output.WriteLine($"One alone starts in {Median(listed)} ms with a folder, and in {Median(plain)} ms without seeds.");
    }

    /// <returns>The milliseconds of the slowest start.</returns>
    /// <exception cref="InvalidOperationException">The try has failed.</exception>
    private static async Task<long> TryAsync(string folder, int nodes)
    {
        Channel<string> lines = Channel.CreateUnbounded<string>();
        RunningProgram[] processes = [.. Enumerable.Range(0, nodes).Select(_ => Start(folder, nodes, lines.Writer))];
        List<string> seen = [];
        using CancellationTokenSource late = new(s_limit);
        try
        {
            await ReadUntilAsync(() => Count("waiting") == nodes);
            Array.ForEach(processes, static process => process.Input.WriteLine());
            await ReadUntilAsync(() => Workers() > 1 || (Workers() == 1 && Count("joined") == nodes));
            return Workers() > 1 ? throw new InvalidOperationException("The job ran on two processes.") : seen
                .Where(static line => line.StartsWith("ready ", StringComparison.Ordinal))
                .Max(static line => long.Parse(line["ready ".Length..], CultureInfo.InvariantCulture));
        }
        catch (OperationCanceledException)
        {
            throw new InvalidOperationException($"{Count("joined")} of {nodes} see all others, and {Workers()} run the job.");
        }
        finally
        {
            Array.ForEach(processes, static process => process.Kill());
            Array.ForEach(processes, static process => process.Dispose());
        }

        int Count(string word) => seen.Count(line => line == word);

        int Workers() => Count("working") - Count("resting");

        async Task ReadUntilAsync(Func<bool> isDone)
        {
            while (!isDone())
            {
                seen.Add(await lines.Reader.ReadAsync(late.Token));
            }
        }
    }

    private static RunningProgram Start(string folder, int nodes, ChannelWriter<string> lines)
    {
        ProcessStartInfo start = SelfStart.Create(InstanceSwitch, folder, nodes.ToString(CultureInfo.InvariantCulture));
        RunningProgram program = new(start);
        _ = ForwardLinesAsync();
        return program;

        async Task ForwardLinesAsync()
        {
            while (await program.ReadLineAsync() is { } line)
            {
                lines.TryWrite(line);
            }
        }
    }

    private static long Median(List<long> times) => times.Order().ElementAt(times.Count / 2);
}
