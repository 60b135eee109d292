using System.Diagnostics;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Measures what a message to a group costs its sender, and what a mute costs a join.</summary>
internal sealed class GroupTraffic(StandInServers servers, SenderMetrics metrics, CancellationToken cancellationToken)
{
    private const int BusyGroups = 10;
    private const int BusyMessagesPerSecond = 100;
    private const int Joins = 50;

    public void Run(int groups, TimeSpan duration)
    {
        int others = servers.Count - 1;
        for (int group = 0; group < groups; group++)
        {
            servers.Join(1 + (group % others), $"quiet{group}");
        }

        Console.WriteLine();
        Console.WriteLine($"{servers.Count} servers, {groups:N0} groups; for each message:");
        Console.WriteLine($"  {"group",-24}{"servers with members",22}{"copies",9}{"bytes out",11}{"bytes in",10}");
        foreach (int members in new[] { 1, Math.Min(3, others), others }.Distinct())
        {
            Measure("busy", members, () => SendToBusy(members, duration));
        }

        // The halves keep the runs apart: a group that had a message shortly before would be muted.
        Measure("quiet, one message", 1, () => SendToQuiet(0, groups / 2, repeats: 1));
        Measure("quiet, two messages", 1, () => SendToQuiet(groups / 2, groups, repeats: 2));
        Console.WriteLine(
            $"  a join takes {TimeJoin(isMuted: false):N3} ms, and {TimeJoin(isMuted: true):N3} ms if it ends a mute");
    }

    private void Measure(string name, int members, Func<long> send)
    {
        (long Copies, long BytesOut, long BytesIn) before = metrics.Read();
        double messages = send();
        double copies = (metrics.Read().Copies - before.Copies) / messages;
        servers.Drain();
        (_, long bytesOut, long bytesIn) = metrics.Read();
        Console.WriteLine($"  {name,-24}{members,22}{copies,9:N2}{(bytesOut - before.BytesOut) / messages,11:N0}"
            + $"{(bytesIn - before.BytesIn) / messages,10:N0}");
    }

    private long SendToBusy(int members, TimeSpan duration)
    {
        string[] groups = [.. Enumerable.Range(0, BusyGroups).Select(group => $"busy{members}-{group}")];
        for (int place = 0; place < BusyGroups * members; place++)
        {
            servers.Join(1 + (place % (servers.Count - 1)), groups[place / members]);
        }

        long start = Stopwatch.GetTimestamp();
        long messages = (long)Math.Ceiling(duration.TotalSeconds * BusyMessagesPerSecond) * BusyGroups;
        for (long sent = 0; sent < messages; sent++)
        {
            TimeSpan early = (duration * sent / messages) - Stopwatch.GetElapsedTime(start);
            Waiting.For(early > TimeSpan.Zero ? early : TimeSpan.Zero, cancellationToken);
            servers.Send(groups[sent % BusyGroups], members);
        }

        return messages;
    }

    private long SendToQuiet(int first, int end, int repeats)
    {
        for (int message = first * repeats; message < end * repeats; message++)
        {
            servers.Send($"quiet{message / repeats}", members: 1);
        }

        return (end - first) * repeats;
    }

    private double TimeJoin(bool isMuted) => Enumerable.Range(0, Joins).Select(join =>
    {
        // A server mutes a group at its second message.
        string group = $"joined{isMuted}{join}";
        for (int sent = 0; sent < (isMuted ? 2 : 1); sent++)
        {
            servers.Send(group, members: 0);
        }

        servers.Drain();
        long start = Stopwatch.GetTimestamp();
        servers.Join(1, group);
        return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
    }).Median();
}
