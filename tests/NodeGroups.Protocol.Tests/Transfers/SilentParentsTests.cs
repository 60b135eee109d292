using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip.Large;

/// <summary>One engine whose parents in the stripes' trees send nothing.</summary>
public sealed class SilentParentsTests
{
    /// <summary>Two of its stripes fit the first window of one parent, which never has room again here.</summary>
    private static readonly byte[] Payload = new byte[100_000];
    private static readonly GossipSettings Settings = new();
    private static readonly ReadOnlyMemory<byte> Described = LargePayload.Describe(Payload, Settings);
    private static readonly int ChunkCount = LargeDescription.Read(Described)!.ChunkCount;

    [Test]
    public void Silent_parent_should_be_queried_and_then_replaced()
    {
        GossipProbe probe = Start();
        Peer[] parents = OtherParents(probe);
        Run(probe, 0, 0.2, answering: parents[1..]);
        Assert.That(QueriesTo(probe, parents[0]), Is.EqualTo(1));
        int[] lost = ChunksRequestedFrom(probe, parents[0]);
        int[] elsewhere = [.. probe.Sent.Where(s => s.To != parents[0])
            .Select(s => s.Message).OfType<GossipChunkPull>().Where(p => p.Waits).SelectMany(p => p.Chunks)];
        Assert.That(lost, Is.Not.Empty.And.SubsetOf(elsewhere), "another member gets the request");
    }

    [Test]
    public void Parent_that_gets_its_place_back_should_get_no_request_twice()
    {
        GossipProbe probe = Start();
        Peer[] parents = OtherParents(probe);
        Run(probe, 0, 0.2, answering: parents[1..]);

        Run(probe, 0.2, 0.4, answering: parents);

        Assert.That(ChunksRequestedFrom(probe, parents[0]), Is.Not.Empty.And.Unique);
    }

    [Test]
    public void Late_node_should_replace_no_parent()
    {
        GossipProbe probe = Start();
        probe.IsLate = true;
        Run(probe, 0, 0.2, answering: OtherParents(probe)[1..]);
        Assert.That(probe.SentOf<GossipChunkPull>().Where(p => p.Waits).SelectMany(p => p.Chunks), Is.Unique);
    }

    [Test]
    public void Slow_parent_should_be_replaced_when_the_other_stripes_are_complete([Values] bool isSlow)
    {
        Peer late = GossipProbe.PeerOf(2);
        GossipProbe probe = isSlow ? Start(late.Id) : Start();
        Assert.That(ChunksRequestedFrom(probe, late), Is.Not.Empty);

        int chunkBytes = LargeDescription.Read(Described)!.ChunkBytes;
        for (int seen = 0; seen < probe.Sent.Count; seen++)
        {
            if (probe.Sent[seen] is (var to, GossipChunkPull { Waits: true } pull) && to != late)
            {
                foreach (int chunk in pull.Chunks)
                {
                    byte[] bytes = new byte[Math.Min(chunkBytes, Payload.Length - (chunk * chunkBytes))];
                    probe.Engine.Receive(to, new GossipChunk("g", pull.Origin, 1, chunk, bytes), GossipProbe.At(0));
                }
            }
        }

        Assert.That(probe.Counters.TransfersCompleted, Is.EqualTo(isSlow ? 1 : 0));
    }

    [Test]
    public void All_silent_parents_should_be_replaced_only_while_the_origin_is_responsive([Values] bool isResponsive)
    {
        GossipProbe probe = Start();
        Peer origin = GossipProbe.PeerOf(1);
        int chunkBytes = LargeDescription.Read(Described)!.ChunkBytes;
        int seen = 0;
        for (double time = 0; time < 0.5; time += isResponsive ? 0.01 : 0.05)
        {
            for (int end = probe.Sent.Count; time > 0 && seen < end; seen++)
            {
                if (probe.Sent[seen] is (var to, GossipChunkPull { Waits: true } pull) && to == origin)
                {
                    foreach (int chunk in pull.Chunks)
                    {
                        byte[] bytes = new byte[Math.Min(chunkBytes, Payload.Length - (chunk * chunkBytes))];
                        probe.Receive(1, new GossipChunk("g", origin.Id, 1, chunk, bytes), time);
                    }
                }
            }

            probe.Engine.Advance(GossipProbe.At(time));
        }

        Assert.That(probe.Counters.TransfersCompleted, Is.EqualTo(isResponsive ? 1 : 0));
    }

    [Test]
    public void Parent_that_answers_should_stay()
    {
        GossipProbe probe = Start();
        Run(probe, 0, 0.8, answering: OtherParents(probe));
        int[] requested = [.. probe.SentOf<GossipChunkPull>().Where(p => p.Waits).SelectMany(p => p.Chunks)];
        Assert.That(requested, Is.Unique, "no chunk is requested twice");
        Assert.That(
            OtherParents(probe).Select(p => QueriesTo(probe, p)), Is.All.InRange(1, 12), "fewer with each answer");
    }

    [Test]
    public void Query_should_be_answered_with_a_digest_alone()
    {
        GossipProbe probe = Start();
        probe.Sent.Clear();
        probe.Receive(2, new GossipChunkPull("g", GossipProbe.IdOf(1), 1, Waits: false, [ChunkCount]));
        Assert.That(probe.Sent.Single().Message, Is.InstanceOf<GossipChunkDigest>());
        Assert.That(probe.Counters.MessagesDropped, Is.Zero);
        probe.Receive(2, new GossipChunkPull("g", GossipProbe.IdOf(1), 1, Waits: false, [ChunkCount + 1]));
        Assert.That(probe.Counters.MessagesDropped, Is.EqualTo(1));
    }

    private static GossipProbe Start(params NodeId[] slow)
    {
        GossipProbe probe = new(0, Settings);
        probe.Slow.UnionWith(slow);
        probe.SetView(new GroupGossipOptions(GossipStrategies.Push(), Fanout.Constant(1)), 0, 1, 2, 3, 4);
        probe.Receive(1, GossipProbe.Rumor(1, 1) with { Kind = RumorKind.LargeMessage, Payload = Described });
        return probe;
    }

    /// <summary>Gets the parents but for the origin.</summary>
    private static Peer[] OtherParents(GossipProbe probe)
    {
        GossipMembers members = new(GossipProbe.View("g", 1, 0, 1, 2, 3, 4).Current, probe.Id, null);
        return [.. StripePlan.Compute(members, GossipProbe.IdOf(1), 1, default)
            .Where(p => p.Id != GossipProbe.IdOf(1))];
    }

    private static int QueriesTo(GossipProbe probe, Peer peer) => probe.Sent.Count(
        s => s.To == peer && s.Message is GossipChunkPull { Waits: false, Chunks: [int chunk] } && chunk == ChunkCount);

    private static int[] ChunksRequestedFrom(GossipProbe probe, Peer peer) =>
        [.. probe.Sent.Where(s => s.To == peer)
            .Select(s => s.Message).OfType<GossipChunkPull>().Where(p => p.Waits).SelectMany(p => p.Chunks)];

    /// <summary>Lets time pass; some peers answer queries, but have no chunk.</summary>
    private static void Run(GossipProbe probe, double from, double until, Peer[] answering)
    {
        int seen = 0;
        for (double time = from; time <= until; time += 0.005)
        {
            probe.Engine.Advance(GossipProbe.At(time));
            for (; seen < probe.Sent.Count; seen++)
            {
                (Peer to, ProtocolMessage message) = probe.Sent[seen];
                if (message is GossipChunkPull { Waits: false } && answering.Contains(to))
                {
                    probe.Engine.Receive(
                        to, new GossipChunkDigest("g", GossipProbe.IdOf(1), 1, []), GossipProbe.At(time + 0.002));
                }
            }
        }
    }
}
