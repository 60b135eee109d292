using System.Diagnostics;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Measures the memory that stays after many groups have come and gone.</summary>
internal static class GroupChurn
{
    private const int GroupsAtOnce = 1000;

    public static void Run(int groups, TimeSpan rest, CancellationToken cancellationToken)
    {
        using StandInServers servers = new(3, cancellationToken);
        servers.Drain();
        double before = MeasureMebibytes();
        long start = Stopwatch.GetTimestamp();
        ComeAndGo(servers, Enumerable.Range(0, groups).Select(static i => $"group{i}"));
        TimeSpan time = Stopwatch.GetElapsedTime(start);
        double atEnd = MeasureMebibytes();
        Waiting.For(rest, cancellationToken);
        double after = MeasureMebibytes();
        Console.WriteLine($"{groups:N0} groups came and went in {time.TotalSeconds:N1} s; the heap of three servers:");
        Console.WriteLine($"  {before:N1} MiB before, {atEnd:N1} at the end, {after:N1} after {rest.TotalSeconds} s");
    }

    private static void ComeAndGo(StandInServers servers, IEnumerable<string> groups)
    {
        foreach (string[] names in groups.Chunk(GroupsAtOnce))
        {
            foreach (string group in names)
            {
                // The second message makes the third server mute the group, so its tables fill, too.
                servers.Join(1, group);
                servers.Send(group, members: 1);
                servers.Send(group, members: 1);
            }

            servers.Drain();
            Array.ForEach(names, group => servers.Leave(1, group));
        }
    }

    private static double MeasureMebibytes() => GC.GetTotalMemory(forceFullCollection: true) / (double)(1 << 20);
}
