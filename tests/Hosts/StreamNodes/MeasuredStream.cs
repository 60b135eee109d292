using System.Diagnostics;
using System.Globalization;

namespace NodeGroups.StreamHost;

/// <summary>A new group of all nodes, in which some publish small messages as fast as they may.</summary>
internal sealed class MeasuredStream(IReadOnlyList<Node> nodes, IGroup[] groups)
{
    private const int MessageBytes = 64;
    private const string LinuxCounters = "/proc/net/netstat";

    private static readonly Topic<ReadOnlyMemory<byte>> s_topic = Topic.CreateBytes("stream");

    /// <summary>After this time without a delivery, the rest counts as missing.</summary>
    private static readonly TimeSpan s_stallTimeout = TimeSpan.FromSeconds(15);

    private readonly Reader[] _readers = [.. groups.Select(static group => new Reader(group.Subscribe(s_topic)))];

    private long Delivered => _readers.Sum(static reader => reader.Count);

    public static async Task<MeasuredStream> JoinAsync(IReadOnlyList<Node> nodes, string name, string strategy)
    {
        GroupOptions options = new() { Strategy = GossipStrategies.FromName(strategy)! };
        IGroup[] groups = await Task.WhenAll(nodes.Select(node => node.JoinAsync(name, options).AsTask()));
        await Task.WhenAll(groups.Select(group => group.WaitForMembersAsync(nodes.Count).AsTask()));
        return new MeasuredStream(nodes, groups);
    }

    public async Task<StreamFigures> MeasureAsync(int publishers, TimeSpan duration)
    {
        NodeTotals[] before = ReadTotals();
        long? packetsBefore = CountPackets();
        long start = Stopwatch.GetTimestamp();
        long[] published = await Task.WhenAll(groups[..publishers].Select(group => Task.Run(() => PublishAsync(group, start, duration))));
        long expected = published.Sum() * groups.Length;
        await WaitForDeliveriesAsync(expected);

        double delivered = Delivered;
        TimeSpan time = TimeSpan.FromTicks(Math.Max(
            duration.Ticks, Stopwatch.GetElapsedTime(start, _readers.Max(static reader => reader.LatestArrival)).Ticks));
        NodeTotals[] after = ReadTotals();
        return new StreamFigures(
            delivered / time.TotalSeconds,
            expected - Delivered,
            CostOf(static totals => totals.PayloadsSent),
            CostOf(static totals => totals.PayloadsRepaired),
            CostOf(static totals => totals.GossipControlsSent),
            (CountPackets() - packetsBefore) / delivered);

        double CostOf(Func<NodeTotals, long> counter) => (after.Sum(counter) - before.Sum(counter)) / delivered;
    }

    public Task LeaveAsync() => Task.WhenAll(groups.Select(static group => group.DisposeAsync().AsTask()));

    private static async Task<long> PublishAsync(IGroup group, long start, TimeSpan duration)
    {
        byte[] message = new byte[MessageBytes];
        long published = 0;
        for (; Stopwatch.GetElapsedTime(start) < duration; published++)
        {
            await group.GossipAsync(s_topic, message);
        }

        return published;
    }

    private static long? CountPackets()
    {
        if (!File.Exists(LinuxCounters))
        {
            return null;
        }

        // A line of names precedes each line of numbers.
        string[][] lines = [.. File.ReadLines(LinuxCounters).Take(2).Select(static line => line.Split(' '))];
        int column = Array.IndexOf(lines[0], "TCPOrigDataSent");
        return column < 0 ? null : long.Parse(lines[1][column], CultureInfo.InvariantCulture);
    }

    private NodeTotals[] ReadTotals() => [.. nodes.Select(static node => node.GetStatus().Totals)];

    private async Task WaitForDeliveriesAsync(long expected)
    {
        long start = Stopwatch.GetTimestamp();
        while (Delivered < expected
            && Stopwatch.GetElapsedTime(Math.Max(start, _readers.Max(static reader => reader.LatestArrival))) < s_stallTimeout)
        {
            await Task.Delay(20);
        }
    }

    private sealed class Reader
    {
        private long _count;
        private long _latestArrival;

        public Reader(ISubscription<ReadOnlyMemory<byte>> subscription) => _ = ReadAsync(subscription);

        public long Count => Volatile.Read(ref _count);

        public long LatestArrival => Volatile.Read(ref _latestArrival);

        private async Task ReadAsync(ISubscription<ReadOnlyMemory<byte>> subscription)
        {
            await foreach (Rumor<ReadOnlyMemory<byte>> _ in subscription)
            {
                Volatile.Write(ref _latestArrival, Stopwatch.GetTimestamp());
                Volatile.Write(ref _count, _count + 1);
            }
        }
    }
}
