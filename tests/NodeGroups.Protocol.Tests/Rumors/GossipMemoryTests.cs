using System.Runtime.InteropServices;
using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

public sealed class GossipMemoryTests
{
    private static readonly GroupGossipOptions Push3 = new(GossipStrategies.Push(), Fanout.Constant(3));

    [Test]
    public void Store_should_not_keep_the_buffer_that_a_payload_came_in()
    {
        GroupPeers peers = new("g", GossipProbe.IdOf(0));
        RumorStore store = new(new GossipSettings(), peers, id => id == GossipProbe.IdOf(1));
        OriginLog origin = store.GetOrigin(GossipProbe.IdOf(1), default)!;
        byte[] batch = new byte[65_536];
        batch[100] = 7;
        ReadOnlyMemory<byte>[] payloads = [batch.AsMemory(100, 10), batch.AsMemory(0, 0), batch.AsMemory(0, 60_000)];
        for (int i = 0; i < payloads.Length; i++)
        {
            RumorMessage rumor = GossipProbe.Rumor(1, (ulong)i + 1) with { Payload = payloads[i] };
            ReadOnlyMemory<byte> kept = store.Add(new RumorSlice(rumor), origin, default, default).Payload;
            Assert.That(kept.ToArray(), Is.EqualTo(payloads[i].ToArray()));
            Assert.That(MemoryMarshal.TryGetArray(kept, out ArraySegment<byte> segment));
            Assert.That(ReferenceEquals(segment.Array, batch), Is.EqualTo(i == 2), $"payload {i}");
        }
    }

    [Test]
    public void Group_should_deliver_a_rumor_without_the_buffer_that_it_came_in()
    {
        GossipProbe probe = new(0);
        probe.SetView(Push3, 0, 1, 2);
        byte[] batch = new byte[65_536];
        batch[100] = 7;
        probe.Receive(1, GossipProbe.Rumor(1, 1) with { Payload = batch.AsMemory(100, 5) });
        ReadOnlyMemory<byte> delivered = probe.Delivered.Single().Payload;
        Assert.That(delivered.ToArray(), Is.EqualTo(new byte[] { 7, 0, 0, 0, 0 }));
        Assert.That(MemoryMarshal.TryGetArray(delivered, out ArraySegment<byte> segment));
        Assert.That(segment.Array, Has.Length.AtMost(8192));
    }

    [Test]
    public void Group_should_forget_a_departed_origin_only_after_its_time()
    {
        GossipProbe probe = new(0);
        probe.SetView(Push3, 0, 1, 2);
        probe.Receive(1, GossipProbe.Rumor(1, 1));
        probe.SetViewAt(1, Push3, 0, 2);
        Advance(probe, 500);
        probe.Receive(2, GossipProbe.Rumor(1, 1), 500);
        Advance(probe, 1000);
        probe.Receive(2, GossipProbe.Rumor(1, 1), 1000);
        Assert.That(probe.Delivered, Has.Count.EqualTo(1), "mentioned again in time");
        Advance(probe, 1601);
        Assert.That(probe.Engine.NextDeadline, Is.EqualTo(MonotonicTime.Never), "nothing is left to forget");
        probe.Receive(2, GossipProbe.Rumor(1, 1), 1602);
        Assert.That(probe.Delivered, Has.Count.EqualTo(1), "only its floor is remembered");
    }

    [Test]
    public void Group_should_never_forget_an_origin_that_is_a_member()
    {
        GossipProbe probe = new(0);
        probe.SetView(Push3, 0, 1, 2);
        probe.Receive(1, GossipProbe.Rumor(1, 1));
        Advance(probe, 100_000);
        probe.SetViewAt(100_000, Push3, 0, 2);
        Advance(probe, 100_001);
        probe.Receive(2, GossipProbe.Rumor(1, 1), 100_002);
        Assert.That(probe.Delivered, Has.Count.EqualTo(1));
    }

    [Test]
    public void Engine_should_forget_the_groups_left_first_but_never_reuse_a_name()
    {
        GossipProbe probe = new(0, new GossipSettings { RemovedGroupsLimit = 2 });
        foreach (string name in new[] { "a", "b", "c" })
        {
            probe.Engine.SetView(GossipProbe.View(name, 1, 0, 1), Push3, default);
            probe.Receive(1, GossipProbe.Rumor(1, 1) with { Group = name });
            probe.Engine.Publish(new PublishRumor(1, name, RumorKind.Message, "t", new byte[1]), default);
            probe.Engine.RemoveGroup(name, default);
        }

        probe.Delivered.Clear();
        foreach (string name in new[] { "a", "b", "c" })
        {
            probe.Engine.SetView(GossipProbe.View(name, 2, 0, 1), Push3, default);
            probe.Receive(1, GossipProbe.Rumor(1, 1) with { Group = name });
            probe.Engine.Publish(new PublishRumor(1, name, RumorKind.Message, "t", new byte[1]), default);
            Assert.That(probe.Names[^1].Id.Sequence, Is.EqualTo(2));
        }

        IEnumerable<RumorMessage> again = probe.Delivered.Where(r => r.Origin != probe.Id);
        Assert.That(again.Select(r => r.Group.Value), Is.EqualTo(new[] { "a" }));
    }

    [Test]
    public void Engine_should_forget_a_group_left_long_ago_but_never_reuse_a_name()
    {
        GossipProbe probe = new(0);
        string[] names = [.. Enumerable.Range(0, 10).Select(i => $"session-{i}")];
        for (int i = 0; i < names.Length; i++)
        {
            probe.Engine.SetView(GossipProbe.View(names[i], 1, 0, 1), Push3, default);
            Publish(names[i], times: i + 1, 0);
            probe.Engine.RemoveGroup(names[i], default);
        }

        Assert.That(Sizes(), Is.EqualTo((10, 0)));
        probe.Engine.Advance(GossipProbe.At(601));
        Assert.That(Sizes(), Is.EqualTo((0, 10)));
        probe.Engine.SetView(GossipProbe.View(names[2], 2, 0, 1), Push3, GossipProbe.At(602));
        Assert.That(Publish(names[2], times: 1, 602), Is.EqualTo(4), "its own count");
        probe.Engine.Advance(GossipProbe.At(4300));
        Assert.That(Sizes(), Is.EqualTo((1, 0)));
        probe.Engine.SetView(GossipProbe.View(names[3], 2, 0, 1), Push3, GossipProbe.At(4300));
        Assert.That(Publish(names[3], times: 1, 4300), Is.EqualTo((1UL << 32) + 1), "above every former count");

        ulong Publish(string name, int times, double seconds)
        {
            for (int i = 0; i < times; i++)
            {
                PublishRumor command = new(1, name, RumorKind.Message, "t", new byte[1]);
                probe.Engine.Publish(command, GossipProbe.At(seconds));
            }

            return probe.Names[^1].Id.Sequence;
        }

        (int Groups, int Counts) Sizes()
        {
            Dictionary<string, int> sizes = [];
            probe.Engine.AddSizes(sizes);
            return (sizes["groups"], sizes["counts of left groups"]);
        }
    }

    [Test]
    public void Engine_should_not_deliver_its_own_rumor_again_when_it_comes_back_to_a_forgotten_group()
    {
        GossipProbe probe = new(0, new GossipSettings { RemovedGroupsLimit = 0 });
        probe.SetView(Push3, 0, 1);
        probe.Publish();
        probe.Engine.RemoveGroup("g", default);
        probe.SetView(Push3, 0, 1);

        probe.Receive(1, GossipProbe.Rumor(0, 1));

        Assert.That(probe.Delivered, Has.Count.EqualTo(1));
    }

    [Test]
    public void Digest_should_name_what_follows_a_high_count_of_a_forgotten_group()
    {
        GossipProbe probe = new(0, new GossipSettings { RemovedGroupsLimit = 0, MinimumRetention = TimeSpan.Zero });
        probe.SetView(Push3, 0, 1);
        for (int i = 0; i < 40_000; i++)
        {
            probe.Publish();
        }

        probe.Engine.RemoveGroup("g", default);
        probe.SetViewAt(1, Push3, 0, 1);
        probe.Publish(1);
        probe.Receive(1, new GossipDigest("g", WantsReply: true, []), 1);
        DigestEntry entry = probe.SentOf<GossipDigest>().Last().Entries.Single();
        Assert.That((entry.Oldest, entry.Floor, entry.Above.Count), Is.EqualTo((40_001UL, 40_001UL, 0)));
    }

    private static void Advance(GossipProbe probe, double seconds)
    {
        while (probe.Engine.NextDeadline <= GossipProbe.At(seconds))
        {
            probe.Engine.Advance(probe.Engine.NextDeadline);
        }
    }
}
