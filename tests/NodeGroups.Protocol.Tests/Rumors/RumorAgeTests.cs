using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>Copies are as old as the publication, not as their arrival.</summary>
public sealed class RumorAgeTests
{
    private static readonly GroupGossipOptions Push = new(GossipStrategies.Push(), Fanout.Constant(1));
    private static readonly GossipPull Pull = new("g", GossipProbe.IdOf(1), [1]);

    [Test]
    public void Store_should_drop_the_oldest_rumor_first_regardless_of_its_arrival()
    {
        GossipSettings settings = new() { RetainedRumorsLimit = 4, Retention = TimeSpan.FromSeconds(60) };
        RumorStore store = new(settings, new GroupPeers("g", GossipProbe.IdOf(0)), static _ => true);
        OriginLog origin = store.GetOrigin(GossipProbe.IdOf(1), default)!;
        double[] ages = [0, 40, 20, 30];
        for (int i = 0; i < ages.Length; i++)
        {
            store.Add(
                new RumorSlice(GossipProbe.Rumor(1, (ulong)i + 1)),
                origin,
                TimeSpan.FromSeconds(ages[i]),
                GossipProbe.At(10 + i));
        }

        store.Add(new RumorSlice(GossipProbe.Rumor(1, 5)), origin, TimeSpan.FromSeconds(50), GossipProbe.At(14));
        Assert.That(Retained(), Is.EqualTo(new[] { 1, 2, 3, 4 }), "the oldest came last");
        store.Add(new RumorSlice(GossipProbe.Rumor(1, 6)), origin, default, GossipProbe.At(14));
        Assert.That(Retained(), Is.EqualTo(new[] { 1, 3, 4, 6 }));
        store.Expire(GossipProbe.At(43));
        Assert.That(Retained(), Is.EqualTo(new[] { 1, 3, 6 }), "the fourth was published at -17 s");
        store.Expire(GossipProbe.At(70));
        Assert.That(Retained(), Is.EqualTo(new[] { 6 }));

        int[] Retained() => [.. Enumerable.Range(1, 6).Where(sequence => origin.Find((ulong)sequence) is not null)];
    }

    [Test]
    public void Old_payload_should_follow_its_age_and_a_new_one_go_alone()
    {
        GossipProbe probe = new(0);
        probe.SetView(Push, 0, 1, 2);
        probe.Receive(1, GossipProbe.Rumor(1, 1), 1);
        probe.Sent.Clear();
        probe.Receive(2, Pull, 1.1);
        Assert.That(probe.Sent.Single().Message, Is.TypeOf<RumorMessage>());
        probe.Sent.Clear();
        probe.Receive(2, Pull, 31);
        Assert.That(probe.Sent[0].Message, Is.TypeOf<GossipAges>());
        Assert.That(
            probe.SentOf<GossipAges>().Single().Ages, Is.EqualTo(new[] { new RumorAge(1, TimeSpan.FromSeconds(30)) }));
        Assert.That(probe.Sent[1].Message, Is.TypeOf<RumorMessage>());
        probe.Sent.Clear();
        probe.Receive(2, Pull, 61);
        Assert.That(probe.SentOf<RumorMessage>(), Is.Empty, "nobody gets it when its retention is over");
    }

    [Test]
    public void Rumor_should_be_retained_for_what_the_sender_left_of_its_time()
    {
        GossipProbe probe = new(0);
        probe.SetView(Push, 0, 1, 2);
        probe.Receive(2, new GossipAges("g", GossipProbe.IdOf(1), [new RumorAge(1, TimeSpan.FromSeconds(50))]), 5);
        probe.Receive(2, GossipProbe.Rumor(1, 1), 5);
        Assert.That(probe.Delivered, Has.Count.EqualTo(1));
        probe.Sent.Clear();
        probe.Receive(2, Pull, 14);
        Assert.That(probe.SentOf<GossipAges>().Single().Ages[0].Age, Is.EqualTo(TimeSpan.FromSeconds(59)));
        probe.Sent.Clear();
        probe.Receive(2, Pull, 15);
        Assert.That(probe.SentOf<RumorMessage>(), Is.Empty);
    }

    [Test]
    public void What_waited_for_a_paused_process_should_be_as_old_as_the_pause()
    {
        GossipProbe probe = new(0);
        probe.SetView(Push, 0, 1, 2);
        probe.Engine.OnPaused(TimeSpan.FromMinutes(12), GossipProbe.At(800));
        probe.Receive(2, GossipProbe.Rumor(1, 1), 800);
        Assert.That(probe.Delivered, Has.Count.EqualTo(1));
        probe.Sent.Clear();
        probe.Receive(2, Pull, 800);
        Assert.That(probe.SentOf<RumorMessage>(), Is.Empty);
    }
}
