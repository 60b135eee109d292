using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>A node exchanges floors with a witness that may lack rumors, and spares one that does not.</summary>
internal sealed class WitnessTests
{
    private const int Members = 8;

    private int[] _witnesses;
    private int[] _others;

    /// <summary>At rest, only witnesses are pinged.</summary>
    [SetUp]
    public void FindWitnesses()
    {
        CheckingNode node = new(Members);
        node.Run(60);
        _witnesses = [.. node.ReceiversOf<Ping>().Distinct()];
        _others = [.. Enumerable.Range(1, Members - 1).Except(_witnesses)];
    }

    [Test]
    public void Two_witnesses_should_be_compared_with_whatever_other_members_show()
    {
        CheckingNode node = CreatePublisher(Members);

        ShowFloor(node, _others[0]);
        node.Run(5);

        Assert.That(_witnesses, Has.Length.EqualTo(2));
        AssertComparedWith(node, _witnesses);
    }

    [Test]
    public void Witness_that_has_shown_the_floor_should_be_spared_also_in_the_next_view([Values(0, 1)] int shown)
    {
        CheckingNode node = CreatePublisher(Members);

        ShowFloor(node, _witnesses[shown]);
        node.SetView([0, .. _witnesses]);
        node.Run(5);

        AssertComparedWith(node, _witnesses[1 - shown]);
    }

    [Test]
    public void Witness_should_not_have_to_show_its_own_rumors()
    {
        CheckingNode node = new(Members);

        node.Probe.Receive(_witnesses[0], GossipProbe.Rumor(_witnesses[0], 1));
        node.Run(5);

        AssertComparedWith(node, _witnesses[1]);
    }

    [Test]
    public void Witness_should_be_spared_while_a_stream_runs()
    {
        CheckingNode node = new(members: 2);

        for (int i = 0; i < 5; i++)
        {
            node.Probe.Publish(node.Seconds);
            node.Run(2.5);
            Assert.That(node.Probe.Sent, Is.Empty);
        }
    }

    [Test]
    public void New_witness_should_not_inherit_the_pause_of_one_that_never_showed_its_floors()
    {
        CheckingNode node = CreatePublisherWithLongPause();

        node.SetView(0, 2);
        node.Run(2.5);

        AssertComparedWith(node, 2);
    }

    [Test]
    public void Pause_should_end_when_the_witness_has_caught_up()
    {
        CheckingNode node = CreatePublisherWithLongPause();
        ShowFloor(node, 1);
        node.Run(2.5);

        node.Probe.Publish(node.Seconds);
        node.Run(5);

        AssertComparedWith(node, 1);
    }

    [Test]
    public void Witness_should_get_only_pings_during_a_cut_and_floors_right_after_it()
    {
        CheckingNode node = CreatePublisherWithLongPause();
        node.Unreachable.Add(1);
        node.Run(40);
        Assert.That(node.Probe.Sent.Select(static sent => sent.Message), Is.Not.Empty.And.All.TypeOf<Ping>());

        node.Unreachable.Clear();
        node.Run(5);

        Assert.That(node.ReceiversOf<WatermarksRequest>(), Is.EqualTo([1]));
    }

    [Test]
    public void Node_that_was_suspected_should_request_floors_until_it_gets_them()
    {
        CheckingNode node = new(members: 2);
        node.Probe.Counters.Refutations++;
        node.SetView(0, 1);

        Assert.That(AnswerWithNoFloors(node), Is.EqualTo(1));
    }

    [Test]
    public void Witness_should_be_excused_only_from_an_origin_that_has_left([Values] bool hasLeft)
    {
        CheckingNode node = new(members: 3);
        node.Probe.Receive(2, GossipProbe.Rumor(2, 1));
        node.SetView(0, 1);
        if (!hasLeft)
        {
            node.Probe.Publish();
        }

        Assert.That(AnswerWithNoFloors(node), hasLeft ? Is.EqualTo(3) : Is.GreaterThan(5));
    }

    [Test]
    public void Loss_should_be_forwarded_at_once_to_the_witnesses_that_are_still_members()
    {
        CheckingNode node = new(Members);
        node.Probe.Receive(_others[0], GossipProbe.Rumor(_others[0], 1));
        node.Run(2.5);
        node.SetView([0, _witnesses[0], .. _others]);
        node.Probe.Sent.Clear();
        GossipDigest expired = new("g", WantsReply: false, [new DigestEntry(GossipProbe.IdOf(_others[0]), 6, 5, [])]);

        Array.ForEach(_others, other => node.Probe.Receive(other, expired, node.Seconds));

        Assert.That(node.ReceiversOf<GossipDigest>(), Is.EqualTo([_witnesses[0]]));
        Assert.That(node.Probe.SentOf<GossipDigest>().Single().Entries.Single().Floor, Is.EqualTo(5));
    }

    [Test]
    public void Whichever_member_answers_should_stand_in_for_the_witnesses()
    {
        CheckingNode node = CreatePublisher(Members);

        foreach (int reachable in _others)
        {
            node.Unreachable.UnionWith(Enumerable.Range(1, Members - 1));
            node.Unreachable.Remove(reachable);
            node.Run(60);

            node.Run(10);
            Assert.That(node.ReceiversOf<GossipDigest>(), Is.EqualTo([reachable]));
            Assert.That(node.ReceiversOf<WatermarksRequest>(), Is.EqualTo([reachable]));
        }

        Assert.That(node.Warnings, Is.Empty);
    }

    private static CheckingNode CreatePublisher(int members)
    {
        CheckingNode node = new(members);
        node.Run(2.5);
        node.Probe.Publish(node.Seconds);
        return node;
    }

    /// <summary>Its witness has ignored so many requests that the next one is more than a minute away.</summary>
    private static CheckingNode CreatePublisherWithLongPause()
    {
        CheckingNode node = CreatePublisher(members: 2);
        node.Run(90);
        Assert.That(node.ReceiversOf<WatermarksRequest>(), Has.Length.EqualTo(6));
        return node;
    }

    private static void ShowFloor(CheckingNode node, int from) => node.Probe.Receive(
        from, new GossipDigest("g", WantsReply: false, [new DigestEntry(node.Probe.Id, 1, 1, [])]), node.Seconds);

    /// <returns>The number of requests in a minute.</returns>
    private static int AnswerWithNoFloors(CheckingNode node)
    {
        int requests = 0;
        while (node.Seconds < 60)
        {
            node.Run(2.5);
            foreach (int witness in node.ReceiversOf<WatermarksRequest>())
            {
                requests++;
                node.Probe.Receive(witness, new Watermarks("g", IsComplete: true, []), node.Seconds);
            }
        }

        return requests;
    }

    private static void AssertComparedWith(CheckingNode node, params int[] members)
    {
        Assert.That(node.ReceiversOf<GossipDigest>(), Is.EquivalentTo(members));
        Assert.That(node.ReceiversOf<WatermarksRequest>(), Is.EquivalentTo(members));
        Assert.That(node.ReceiversOf<Ping>(), Is.SupersetOf(members), "members that have left are pinged, too");
    }
}
