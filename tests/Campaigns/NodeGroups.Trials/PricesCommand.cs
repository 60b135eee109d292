using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The trial <c>prices</c>: a subscriber's copy and a scheduled message on three real processes.</summary>
internal sealed class PricesCommand(HostNetwork network, string database) : IDisposable
{
    private const int Instances = 3;
    private const int IntervalSeconds = 10;

    private readonly BuiltProgram _program = new("PriceApp");
    private readonly string _key = ClusterSecurity.CreateKey();
    private readonly RunningProgram[] _running = new RunningProgram[Instances];
    private readonly List<RunningProgram> _all = [];

    public static Experiment Command { get; } = new(
        "prices", "Keeps copies of prices and a schedule through a deployment and a partition.", [], RunAsync)
    {
        Details = """
            Three processes of tests/Hosts/PriceApp are replaced one by one. Then one is cut off for longer than members keep a
            message, and finds the database again 15 seconds after the others. The exit code is 1 if a copy ends wrong, or the
            scheduled message loses its rhythm. It takes two and a half minutes, and needs Linux, root and iproute2.
            """,
    };

    public void Dispose()
    {
        _all.ForEach(static program => program.Dispose());
        Directory.Delete(database, recursive: true);
    }

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        using HostNetwork network = HostNetwork.Create(Instances);
        using PricesCommand trial = new(network, Directory.CreateTempSubdirectory().FullName);
        await trial.RunAsync(error);
        return await trial.CheckCopiesAsync(output) & trial.CheckRhythm(output) ? 0 : 1;
    }

    private async Task RunAsync(TextWriter progress)
    {
        for (int i = 0; i < Instances; i++)
        {
            await StartAsync(i);
        }

        for (int i = 0; i < Instances; i++)
        {
            await ChangePricesAsync(seconds: 6);
            progress.WriteLine($"Instance {i} is replaced.");
            _running[i].Input.Close();
            await _running[i].WaitForExitAsync();
            await StartAsync(i);
        }

        progress.WriteLine("Instance 0 loses the others and the database.");
        string hidden = Path.Combine(database, "0.hidden");
        await File.WriteAllTextAsync(hidden, string.Empty);
        network.Cut([(0, 1), (0, 2)]);
        await ChangePricesAsync(seconds: 5);
        await Task.Delay(TimeSpan.FromSeconds(70));
        network.Open();
        await Task.Delay(TimeSpan.FromSeconds(15));
        File.Delete(hidden);

        // That is the longest pause between two reloads.
        await Task.Delay(TimeSpan.FromSeconds(32));
    }

    private async Task StartAsync(int instance)
    {
        IEnumerable<string> seeds = Enumerable.Range(0, Instances).Select(static one => $"{HostNetwork.AddressOf(one)}:7400");
        ProcessStartInfo start = _program.Prepare(
        [
            $"--Database={database}", $"--Product={instance}", $"--Interval={IntervalSeconds}",
            $"--NodeGroups:Listen={seeds.ElementAt(instance)}", $"--NodeGroups:Seeds={string.Join(',', seeds)}",
        ]);
        start.Environment["NODEGROUPS_KEY"] = _key;
        network.Place(start, instance);
        _all.Add(_running[instance] = new RunningProgram(start));
        _ = await _running[instance].WaitForLineAsync(static line => line == "ready")
            ?? throw new IOException($"Instance {instance} has not started: {string.Join('\n', _running[instance].Lines)}");
    }

    private async Task ChangePricesAsync(int seconds)
    {
        for (int i = 0; i < 10 * seconds; i++)
        {
            await Task.WhenAll(_running.Select(static program => program.Input.WriteLineAsync("change")).Append(Task.Delay(100)));
        }
    }

    private async Task<bool> CheckCopiesAsync(TextWriter output)
    {
        IEnumerable<long> prices =
            Enumerable.Range(0, Instances).Select(one => new FileInfo(Path.Combine(database, $"{one}.price")).Length);
        string expected = $"copy {string.Join(' ', prices)} in 1 schedule";
        bool areRight = true;
        foreach (RunningProgram program in _running)
        {
            await program.Input.WriteLineAsync("show");
            string? copy = await program.WaitForLineAsync(static line => line.StartsWith("copy ", StringComparison.Ordinal));
            output.WriteLine(copy == expected ? $"Right: {copy}" : $"Wrong: {copy}, and not {expected}");
            areRight &= copy == expected;
        }

        return areRight;
    }

    /// <summary>Each side of the partition has a publisher, so only the messages that the larger side gets in time count.</summary>
    private bool CheckRhythm(TextWriter output)
    {
        double[] times =
        [
            .. _all.Except([_running[0]]).SelectMany(static program => program.Lines)
                .Where(static line => line.StartsWith("report ", StringComparison.Ordinal)).Select(static line => line.Split(' ', 3))
                .GroupBy(static words => words[2], static words => long.Parse(words[1], CultureInfo.InvariantCulture))
                .Select(static arrivals => TimeSpan.FromTicks(arrivals.Min()).TotalSeconds).Order(),
        ];
        int due = 1 + (int)Math.Round((times[^1] - times[0]) / IntervalSeconds);
        int[] copies = [.. Enumerable.Range(0, due).Select(run => times.Count(time => Math.Abs(time - times[0] - (run * IntervalSeconds)) < 1))];
        int punctual = copies.Count(static count => count > 0);
        int doubled = copies.Count(static count => count > 1);
        output.WriteLine($"{punctual} of {due} scheduled messages came within a second of their time, and {doubled} of them twice.");

        // A run may be missing while the larger side has not yet replaced a publisher that is cut off. One may be doubled at
        // each change of the publisher: in each replacement, and when the partition ends.
        return punctual >= due - 1 && doubled <= Instances + 1 && due > 10;
    }
}
