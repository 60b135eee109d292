using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;

namespace NodeGroups.Experiments;

/// <summary>The experiment <c>pace</c>: measures how long this machine takes to start small .NET programs, the lower
/// bound for child processes.</summary>
internal static class PaceCommand
{
    private static readonly Option<int> s_count =
        Declare.Number("--count", "The number of programs of each kind.", 100, 1, 10_000);

    private static readonly Option<int> s_atOnce = Declare.Number(
        "--at-once",
        "The number of programs at a time. The default is the number of processors.",
        Environment.ProcessorCount,
        1,
        1000);

    public static Experiment Command { get; } = new(
        "pace",
        "Measures how fast this machine starts small .NET programs.",
        [s_count, s_atOnce],
        (arguments, output, _) => Run(arguments, output))
    {
        Details = """
            It starts this program many times: first as one that ends at once, then as one that sends itself a word over
            TCP. Compare the result with the time to launch as many child processes, which cannot be shorter.
            """,
    };

    private static int Run(ParseResult arguments, TextWriter output)
    {
        int count = arguments.GetValue(s_count);
        int atOnce = arguments.GetValue(s_atOnce);

        double empty = Measure(PaceChild.Empty, count, atOnce);
        double word = Measure(PaceChild.Word, count, atOnce);
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{count} .NET programs, {atOnce} at a time: {empty:F2} s when they do nothing, "
            + $"{word:F2} s when each sends itself a word over TCP."));
        return 0;
    }

    private static double Measure(string kind, int count, int atOnce)
    {
        Process[] children = new Process[count];
        long start = Stopwatch.GetTimestamp();
        Thread[] starters = [.. Enumerable.Range(0, atOnce).Select(i => new Thread(() => StartEach(kind, i)))];
        Array.ForEach(starters, thread => thread.Start());
        Array.ForEach(starters, thread => thread.Join());
        double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;

        // A disposal searches for orphans, which must not count.
        Array.ForEach(children, child => child.Dispose());
        return seconds;

        void StartEach(string kind, int first)
        {
            for (int i = first; i < count; i += atOnce)
            {
                children[i] = OwnedProcess.Launch(SelfStart.Create(PaceChild.Switch, kind));
                children[i].WaitForExit();
            }
        }
    }
}
