using System.Diagnostics;
using System.Globalization;
using NodeGroups.Delivery;
using NodeGroups.Harness;

namespace NodeGroups.Experiments;

/// <summary>The cases <c>stopped</c> and <c>throttled</c> of the experiment <c>streams</c>: what a member that is
/// frozen, for long or again and again, costs the others.</summary>
internal static class StoppedStream
{
    private static readonly TimeSpan CallInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Returns whether the members that were not stopped for long got every message.</summary>
    public static async Task<bool> RunAsync(StreamLoad load, bool isThrottled, int stopped, TextWriter output, TextWriter error)
    {
        if (OperatingSystem.IsWindows())
        {
            throw new UsageException("This case needs SIGSTOP, which Windows does not have.");
        }

        if (stopped >= load.Nodes)
        {
            throw new UsageException($"--stopped must be less than --nodes, {load.Nodes}.");
        }

        error.WriteLine($"starting {load.Nodes} processes");
        using CancellationTokenSource limit = new(StreamLoad.StartLimit);
        NodeOptions options = new() { Name = "parent" };
        options.Processes.ChildLimit = load.Nodes;
        await using Node node = await Node.StartAsync(options, limit.Token);
        StreamNode self = await StreamNode.JoinAsync(node, load.Strategy, MessageOrder.Publisher, limit.Token);
        NodeProcessOptions child = new()
        {
            StartAction = StreamNode.StartAction,
            StartArgument = load.Strategy,
            StartTimeout = StreamLoad.StartLimit,
        };
        IReadOnlyList<NodeProcess> children = await node.SpawnManyAsync(load.Nodes - 1, child, limit.Token);
        await self.Group.WaitForMembersAsync(load.Nodes, limit.Token);
        NodeProcess[] healthy = [.. children.SkipLast(stopped)];
        NodeProcess[] disturbed = [.. children.TakeLast(stopped)];
        TimeSpan afterReturn = load.Duration / 2;
        MessageTimes times = new(self, healthy);
        await times.StartAsync(offered: load.Rate * (load.Warm + load.Duration + afterReturn).TotalSeconds);
        if (load.Warm > TimeSpan.Zero)
        {
            await RunPhaseAsync("all running", load.Warm);
        }

        try
        {
            if (isThrottled)
            {
                Task measuring = RunPhaseAsync("one throttled", load.Duration);
                await ProcessSignals.ThrottleAsync(children[^1].ProcessId, until: measuring);
                await measuring;
            }
            else
            {
                Array.ForEach(disturbed, static one => ProcessSignals.Stop(one.ProcessId));
                await RunPhaseAsync(stopped == 1 ? "one stopped" : $"{stopped} stopped", load.Duration);
                Array.ForEach(disturbed, static one => ProcessSignals.Continue(one.ProcessId));
                await RunPhaseAsync(stopped == 1 ? "it returns" : "they return", afterReturn);
            }

            long missing = await DrainAsync(node, self, isThrottled ? [.. children] : healthy);
            await times.PrintAsync(output);
            output.WriteLine($"missing {missing}, members at the end {self.Group.View.Members.Count} of {load.Nodes}");
            return missing == 0;
        }
        finally
        {
            Array.ForEach(disturbed, static one => one.Kill());
        }

        async Task RunPhaseAsync(string name, TimeSpan duration)
        {
            output.WriteLine($"{name}: {await MeasureAsync(node, self, healthy, load, duration)}");
            times.EndPhase(name);
        }
    }

    /// <summary>Publishes for a time while it calls the healthy children in turn, and describes the outcome.</summary>
    private static async Task<string> MeasureAsync(
        Node node, StreamNode self, NodeProcess[] healthy, StreamLoad load, TimeSpan duration)
    {
        self.ForgetWaits();
        int published = self.Published;
        long received = await FewestReceivedAsync(node, self, healthy);
        long start = Stopwatch.GetTimestamp();
        Task offering = Task.Run(() => self.OfferAsync(0, load.Rate, load.Bytes, duration));
        List<double> calls = [];
        while (healthy.Length > 0 && !offering.IsCompleted)
        {
            long called = Stopwatch.GetTimestamp();
            await node.CallAsync(
                healthy[calls.Count % healthy.Length].Member, StreamNode.Count, 0, StreamLoad.PatientCall);
            calls.Add(Stopwatch.GetElapsedTime(called).TotalMilliseconds);
            await Task.WhenAny(offering, Task.Delay(CallInterval));
        }

        await offering;
        received = await FewestReceivedAsync(node, self, healthy) - received;
        double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        calls.Sort();
        string latency = calls.Count == 0 ? "no other member to call" : string.Create(
            CultureInfo.InvariantCulture,
            $"calls {calls[calls.Count / 2]:F1} ms (median), {calls[calls.Count * 99 / 100]:F1} ms (p99)");
        return string.Create(
            CultureInfo.InvariantCulture,
            $"offered {load.Rate}/s, published {(self.Published - published) / seconds:F0}/s, "
            + $"received {received / seconds:F0}/s, longest wait {self.LongestWait.TotalSeconds:F3} s, {latency}");
    }

    /// <summary>Returns how many messages the running member with the fewest has.</summary>
    private static async Task<long> FewestReceivedAsync(Node node, StreamNode self, NodeProcess[] healthy)
    {
        long fewest = self.Received;
        foreach (NodeProcess child in healthy)
        {
            fewest = Math.Min(fewest, await node.CallAsync(child.Member, StreamNode.Count, 0, StreamLoad.PatientCall));
        }

        return fewest;
    }

    /// <summary>Waits for all messages, and returns how many the member with the fewest still misses.</summary>
    private static async Task<long> DrainAsync(Node node, StreamNode self, NodeProcess[] healthy)
    {
        long start = Stopwatch.GetTimestamp();
        while (true)
        {
            long missing = self.Published - await FewestReceivedAsync(node, self, healthy);
            if (missing <= 0 || Stopwatch.GetElapsedTime(start) >= StreamLoad.Patience)
            {
                return missing;
            }

            await Task.Delay(CallInterval);
        }
    }
}
