namespace NodeGroups.Tests.Gossip;

/// <summary>A missing warning hides a loss, and a needless one makes caches drop their entries.</summary>
internal sealed class CutWarningTests
{
    [Test]
    public void Silence_should_be_warned_of_once_in_each_retention_time_and_at_its_end([Values(0, 100)] int secondsAlone)
    {
        CheckingNode node = new(members: 1) { Unreachable = { 1 } };
        node.Run(secondsAlone);
        node.SetView(0, 1);

        Assert.That(CountWarningsAfter(node, 55), Is.Zero);
        Assert.That(CountWarningsAfter(node, 60), Is.EqualTo(1));
        Assert.That(CountWarningsAfter(node, 10), Is.EqualTo(2));
        node.Unreachable.Clear();
        Assert.That(CountWarningsAfter(node, 200), Is.EqualTo(3));
    }

    [Test]
    public void Own_pause_should_not_count_as_silence()
    {
        CheckingNode node = new(members: 2) { Unreachable = { 1 } };
        node.Run(5);
        node.Seconds += 100;

        node.Run(5);
        node.Unreachable.Clear();

        Assert.That(CountWarningsAfter(node, 20), Is.Zero);
    }

    [TestCase("g", 3, 5, ExpectedResult = 1)]
    [TestCase("g", 3, 0, ExpectedResult = 0)]
    [TestCase("g", 40, 5, ExpectedResult = 0)]
    [TestCase("all", 3, 5, ExpectedResult = 0)]
    public int Silent_departure_should_be_warned_of_only_in_a_small_named_group_after_the_start(
        string group, int members, int seconds)
    {
        CheckingNode node = new(members, group) { Unreachable = { members - 1 } };
        node.Run(seconds);

        node.SetView(Enumerable.Range(0, members - 1));

        return CountWarningsAfter(node, 20);
    }

    [Test]
    public void Member_that_leaves_the_group_and_still_answers_should_cause_no_warning()
    {
        CheckingNode node = new(members: 2);
        node.Run(5);

        node.SetView(0);

        Assert.That(CountWarningsAfter(node, 20), Is.Zero);
    }

    [TestCase(5, ExpectedResult = 0)]
    [TestCase(40, ExpectedResult = 1)]
    public int Member_that_reports_its_departure_should_be_warned_of_only_after_missed_pings(int seconds)
    {
        CheckingNode node = new(members: 2) { Unreachable = { 1 } };
        node.Run(seconds);

        node.SetStatus(MemberStatus.Left, 1);
        node.ReceiveUpdate(from: 1);
        node.Seconds += 0.5;
        node.SetView(0);

        return CountWarningsAfter(node, 20);
    }

    [TestCase(3, false, ExpectedResult = 1)]
    [TestCase(40, true, ExpectedResult = 1)]
    [TestCase(40, false, ExpectedResult = 0)]
    public int Departure_from_the_cluster_should_be_warned_of_if_the_member_would_have_reported_it(
        int nodes, bool hasTalked)
    {
        CheckingNode node = new(members: 2);
        node.SetStatus(MemberStatus.Alive, Enumerable.Range(0, nodes));
        node.ReceiveUpdate(from: hasTalked ? 1 : 2);
        node.Run(5);

        node.SetStatus(MemberStatus.Left, 1);
        node.SetView(0);

        return CountWarningsAfter(node, 20);
    }

    [Test]
    public void Node_outside_the_group_should_get_no_warning()
    {
        CheckingNode node = new(members: 3) { Unreachable = { 1, 2 } };
        node.SetView(1, 2);
        node.Run(5);

        node.SetView(1);

        Assert.That(CountWarningsAfter(node, 100), Is.Zero);
    }

    [Test]
    public void Node_that_joins_again_should_not_be_warned_of_an_earlier_departure()
    {
        CheckingNode node = new(members: 2) { Unreachable = { 1 } };
        node.Run(5);
        node.SetView(0);

        node.Probe.Engine.RemoveGroup("g", node.Now);
        node.SetView(0);

        Assert.That(CountWarningsAfter(node, 20), Is.Zero);
    }

    private static int CountWarningsAfter(CheckingNode node, double seconds)
    {
        node.Run(seconds);
        return node.Warnings.Count();
    }
}
