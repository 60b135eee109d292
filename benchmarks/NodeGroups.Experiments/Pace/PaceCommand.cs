using System.Diagnostics;
using System.Globalization;

namespace NodeGroups.Experiments;

/// <summary>The experiment <c>pace</c>: measures how long this machine takes to start small .NET programs, the lower
/// bound for child processes.</summary>
internal static class PaceCommand
{
    public const string Help = """
        Usage: NodeGroups.Experiments pace [options]

        pace: starts this program many times: first it ends at once, then it sends itself one word over TCP. Compare the
        result with the time to launch as many child processes, which cannot be shorter.

          --count N         programs of each kind, 1 to 10000 (default 100)
          --at-once N       programs at a time, 1 to 1000 (default: the number of processors)
        """;

    public static int Run(Arguments arguments, TextWriter output)
    {
        int count = arguments.Take("--count", 100, 1, 10_000);
        int atOnce = arguments.Take("--at-once", Environment.ProcessorCount, 1, 1000);
        arguments.End();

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
        long start = Stopwatch.GetTimestamp();
        Thread[] starters = [.. Enumerable.Range(0, atOnce).Select(i => new Thread(() => StartEach(kind, i)))];
        Array.ForEach(starters, thread => thread.Start());
        Array.ForEach(starters, thread => thread.Join());
        return Stopwatch.GetElapsedTime(start).TotalSeconds;

        void StartEach(string kind, int first)
        {
            for (int i = first; i < count; i += atOnce)
            {
                using Process child = Process.Start(SelfStart.Create(PaceChild.Switch, kind))!;
                child.WaitForExit();
            }
        }
    }
}
