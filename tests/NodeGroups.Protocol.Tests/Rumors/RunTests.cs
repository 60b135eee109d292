using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>Node 0 of twelve gets runs of node 1. All but node 11 know runs.</summary>
[NonParallelizable]
public sealed class RunTests
{
    private const int Members = 12;

    /// <summary>Blocks of 64 rumors.</summary>
    private const uint Blocks = 6 << RumorRoute.BlockPosition;

    [Test]
    [Sweep]
    public void Runs_should_have_the_effects_of_their_single_rumors(
        [Values("broadcast", "push", "ring", "tree", "auto")] string strategy,
        [Values(16_384, 150, 1)] int retained,
        [Range(1, 4)] int seed)
    {
        GossipSettings settings = new() { RetainedRumorsLimit = retained, RetainedBytesLimit = 30_000L * seed * seed };
        GossipProbe whole = Start(strategy, settings);
        GossipProbe single = Start(strategy, settings);
        DeterministicRandom random = new((ulong)seed);
        RumorRoute route = new(seed % 2 == 0 ? PlannedStrategy.Ring : PlannedStrategy.Tree, 3) { Block = Blocks };
        int top = 1;
        for (int i = 0; i < 100; i++)
        {
            int first = Math.Max(1, top + (random.NextInt32(3) == 0 ? 0 : random.NextInt32(200) - 120));
            RumorRun run = Run(first, 1 + random.NextInt32(150), route.ToValue(), isForged: random.NextInt32(9) == 0);
            top = Math.Max(top, first + run.Count);
            whole.Receive(2, run);
            Array.ForEach(run.ToMessages(), rumor => single.Receive(2, rumor));
        }

        Assert.That(Describe(whole.Delivered), Is.EqualTo(Describe(single.Delivered)).And.Unique);
        Assert.That(TakePayloads(whole), Is.EqualTo(TakePayloads(single)));
        Assert.That(whole.Counters.RumorsRedundant, Is.EqualTo(single.Counters.RumorsRedundant).And.Positive);
        Assert.That(whole.Counters.PayloadsSent, Is.EqualTo(single.Counters.PayloadsSent));
        Assert.That(Fetch(whole, top), Is.EqualTo(Fetch(single, top)).And.Not.Empty);
    }

    [Test]
    public void Duplicates_with_other_bytes_should_be_counted()
    {
        GossipProbe probe = Start("broadcast");
        probe.Receive(2, Run(1, 20));
        probe.Receive(2, Run(21, 20));

        probe.Receive(3, Run(5, 30));
        probe.Receive(3, Run(15, 10, isForged: true));

        Assert.That((probe.Counters.RumorsRedundant, probe.Counters.RumorsContradicted), Is.EqualTo((40, 10)));
    }

    [Test]
    public void Payload_beyond_the_limit_should_be_refused_alone()
    {
        GossipProbe probe = Start("broadcast", new GossipSettings { PayloadBytesLimit = 2 });

        probe.Receive(2, new RumorRun(GossipProbe.Rumor(1, 1), 3, new byte[] { 1, 0, 7, 3, 0, 7, 7, 7, 1, 0, 7 }));

        Assert.That(probe.Delivered.Select(static rumor => rumor.Sequence), Is.EqualTo([1UL, 3UL]));
        Assert.That(probe.Counters.MessagesDropped, Is.EqualTo(1));
    }

    [Test]
    public void Old_run_should_be_forwarded_whole_after_its_ages()
    {
        GossipProbe probe = Start("push");
        RumorAge[] ages = [.. Enumerable.Range(1, 10).Select(i => new RumorAge((ulong)i, TimeSpan.FromSeconds(5)))];
        probe.Receive(2, new GossipAges("g", GossipProbe.IdOf(1), ages));

        probe.Receive(2, Run(1, 10));
        probe.Engine.Outbox.Flush();

        NodeId member = probe.Sent.First(static one => one.Message is RumorRun).To.Id;
        ProtocolMessage[] sent = [.. probe.Sent.Where(one => one.To.Id == member).Select(static one => one.Message)];
        Assert.That(sent, Has.Length.EqualTo(2));
        Assert.That(((GossipAges)sent[0]).Ages, Is.EqualTo(ages));
        Assert.That(((RumorRun)sent[1]).Count, Is.EqualTo(10));
    }

    [Test]
    public void Old_rumors_of_different_ages_should_be_forwarded_as_one_run_after_their_ages()
    {
        GossipProbe probe = new(0, runBytes: 4096);
        probe.SetView(new GroupGossipOptions(GossipStrategies.Push(), Fanout.Constant(3)), 0, 1, 2, 3);
        RumorAge[] ages = [.. Enumerable.Range(1, 10).Select(i => new RumorAge((ulong)i, TimeSpan.FromSeconds(20 - i)))];
        probe.Receive(2, new GossipAges("g", GossipProbe.IdOf(1), ages));
        probe.Sent.Clear();

        probe.Receive(2, Run(1, 10));
        probe.Engine.Outbox.Flush();

        ProtocolMessage[] sent = [.. probe.Sent.Where(one => one.To.Id == GossipProbe.IdOf(3)).Select(static one => one.Message)];
        Assert.That(sent, Has.Length.EqualTo(2));
        Assert.That(((GossipAges)sent[0]).Ages, Is.EqualTo(ages));
        Assert.That(((RumorRun)sent[1]).Count, Is.EqualTo(10));
    }

    [Test]
    public void Strategy_of_an_application_should_see_each_rumor_with_a_state_of_its_own()
    {
        Recorder recorder = new();
        GossipProbe probe = new(0, runBytes: 4096);
        GossipStrategy own = new("own", "Records.", () => recorder);
        probe.SetView(new GroupGossipOptions(own, Fanout.Constant(3)), 0, 1, 2);

        probe.Receive(2, Run(1, 3));
        probe.Receive(2, Run(2, 2));

        Assert.That(
            recorder.Seen, Is.EqualTo(["1: 8 bytes", "2: 15 bytes", "3: 22 bytes", "2 again: 15", "3 again: 22"]));
    }

    [Test]
    public void Stream_should_allocate_nothing_for_each_rumor(
        [Values("broadcast", "push", "ring", "tree", "plumtree")] string strategy)
    {
        const int Count = 256;
        GossipProbe probe = Start(strategy, new GossipSettings { RetainedRumorsLimit = 2048 });
        probe.Receive(Members - 1, new Receipt("g", 0));
        probe.IsRecording = false;
        RumorRun[] runs = [.. Enumerable.Range(0, 200).Select(i => Run(1 + (i * Count), Count, Blocks))];
        long before = 0;
        for (int i = 0; i < runs.Length; i++)
        {
            before = i == 100 ? GC.GetAllocatedBytesForCurrentThread() : before;
            probe.Receive(2, runs[i]);
            probe.Engine.Outbox.Flush();
        }

        Assert.That((GC.GetAllocatedBytesForCurrentThread() - before) / (100 * Count), Is.LessThan(20));
        Assert.That(probe.Counters.RumorsDelivered, Is.EqualTo(runs.Length * Count));
    }

    private static GossipProbe Start(string strategy, GossipSettings? settings = null)
    {
        GossipProbe probe = new(0, settings, runBytes: 60_000);
        GroupGossipOptions options = new(GossipStrategies.FromName(strategy)!, Fanout.Constant(3));
        probe.SetView(options, [.. Enumerable.Range(0, Members)]);
        for (int member = 1; member < Members - 1; member++)
        {
            probe.Receive(member, new Receipt("g", 0));
        }

        return probe;
    }

    /// <summary>Creates a run whose payloads follow from their numbers: mostly small, some as large as may
    /// be.</summary>
    private static RumorRun Run(int first, int count, uint route = 0, bool isForged = false)
    {
        List<byte> payloads = [];
        for (int sequence = first; sequence < first + count; sequence++)
        {
            int length = sequence % 97 == 0 ? ProtocolLimits.RunPayloadBytes : ((sequence * 7) + 1) % 300;
            payloads.AddRange([(byte)length, (byte)(length >> 8)]);
            payloads.AddRange(Enumerable.Repeat((byte)(isForged ? ~sequence : sequence), length));
        }

        RumorMessage like = GossipProbe.Rumor(1, (ulong)first) with { Payload = default, Route = route };
        return new RumorRun(like, count, payloads.ToArray());
    }

    private static string[] Describe(IEnumerable<RumorMessage> rumors) =>
    [
        .. rumors.Select(static rumor =>
            $"{rumor.Sequence} {rumor.Hops} {rumor.Route} {Convert.ToBase64String(rumor.Payload.Span)}"),
    ];

    /// <summary>Takes the payloads that were sent, by receiver.</summary>
    private static string[][] TakePayloads(GossipProbe probe)
    {
        probe.Engine.Outbox.Flush();
        string[][] sent =
        [
            .. Enumerable.Range(1, Members - 1).Select(member => Describe(probe.Sent
                .Where(one => one.To.Id == GossipProbe.IdOf(member))
                .SelectMany(static one => one.Message switch
                {
                    RumorRun run => run.ToMessages(),
                    RumorMessage rumor => [rumor],
                    _ => [],
                }))),
        ];
        probe.Sent.Clear();
        return sent;
    }

    /// <summary>Requests everything, and returns what is retained.</summary>
    private static string[] Fetch(GossipProbe probe, int top)
    {
        foreach (ulong[] numbers in Enumerable.Range(1, top).Select(static i => (ulong)i).Chunk(1000))
        {
            probe.Receive(1, new GossipPull("g", GossipProbe.IdOf(1), numbers));
        }

        return TakePayloads(probe)[0];
    }

    private sealed class Recorder : IGossipStrategy
    {
        public List<string> Seen { get; } = [];

        public void OnRumor(in RumorHeader rumor, IGossipContext context)
        {
            context.StateOf(rumor.Id) = (ulong)rumor.PayloadBytes;
            Seen.Add($"{rumor.Id.Sequence}: {rumor.PayloadBytes} bytes");
        }

        public void OnMessage(NodeId from, in GossipMessage message, IGossipContext context) =>
            Seen.Add($"{message.Rumor.Sequence} again: {context.StateOf(message.Rumor)}");
    }
}
