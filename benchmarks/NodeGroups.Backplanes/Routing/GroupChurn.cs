using System.Diagnostics;

namespace NodeGroups.Backplanes;

/// <summary>Measures the memory that stays after many groups have come and gone.</summary>
internal static class GroupChurn
{
    private const int GroupsAtOnce = 1000;

    /// <summary>Longer than the record of a mute lasts, with the time until it is swept.</summary>
    private static readonly TimeSpan s_expiry = TimeSpan.FromSeconds(3.5);

    public static void Run(int groups, CancellationToken cancellationToken)
    {
        using StandInServers servers = new(3, cancellationToken);
        servers.Drain();
        double before = MeasureMebibytes();
        long start = Stopwatch.GetTimestamp();
        foreach (string[] names in Enumerable.Range(0, groups).Select(static i => $"group{i}").Chunk(GroupsAtOnce))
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

        TimeSpan time = Stopwatch.GetElapsedTime(start);
        double atEnd = MeasureMebibytes();
        Waiting.For(s_expiry, cancellationToken);
        double after = MeasureMebibytes();
        Console.WriteLine($"{groups:N0} groups came and went in {time.TotalSeconds:N1} s; the heap of three servers:");
        Console.WriteLine(
            $"  {before:N1} MiB before, {atEnd:N1} at the end, {after:N1} after {s_expiry.TotalSeconds} s");
    }

    private static double MeasureMebibytes() => GC.GetTotalMemory(forceFullCollection: true) / (double)(1 << 20);
}
