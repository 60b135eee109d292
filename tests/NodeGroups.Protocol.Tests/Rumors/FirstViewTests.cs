using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>Every instance of a strategy learns of the members that were there before it.</summary>
internal sealed class FirstViewTests
{
    [Test]
    public void Strategy_of_a_new_group_should_see_all_members_join()
    {
        GossipProbe probe = new(0);
        Recorder strategy = new();

        probe.SetView(strategy.Options, 0, 1, 2);
        probe.Publish();

        Assert.That(strategy.Calls, Is.EqualTo(["3 of 3 joined", "rumor"]));
    }

    [Test]
    public void Strategy_of_changed_options_should_see_all_members_join()
    {
        GossipProbe probe = new(0);
        Recorder strategy = new();
        probe.SetView(GroupGossipOptions.Default, 0, 1, 2);

        probe.Engine.Configure("g", strategy.Options, GossipProbe.At(1));

        Assert.That(strategy.Calls, Is.EqualTo(["3 of 3 joined"]));
    }

    [Test]
    public void Strategy_of_a_group_that_is_joined_again_should_see_all_members_join()
    {
        GossipProbe probe = new(0);
        Recorder strategy = new();
        probe.SetView(GroupGossipOptions.Default, 0, 1);
        probe.Engine.RemoveGroup("g", GossipProbe.At(1));

        probe.SetViewAt(2, strategy.Options, 0, 1, 2);

        Assert.That(strategy.Calls, Is.EqualTo(["3 of 3 joined"]));
    }

    [Test]
    public void Round_that_the_first_view_schedules_should_wake_an_idle_node()
    {
        GossipProbe probe = new(0);
        probe.SetView(GroupGossipOptions.Default, 0);
        probe.Engine.Advance(GossipProbe.At(100));

        probe.Engine.Configure("g", new Recorder().Options, GossipProbe.At(100));

        Assert.That(probe.Engine.NextDeadline, Is.EqualTo(GossipProbe.At(101)));
    }

    private sealed class Recorder : IGossipStrategy
    {
        public List<string> Calls { get; } = [];

        public GroupGossipOptions Options => new(GossipStrategies.Custom("recorder", () => this), Fanout.Log());

        public void OnRumor(in RumorHeader rumor, IGossipContext context) => Calls.Add("rumor");

        public void OnViewChanged(GroupViewChange change, IGossipContext context)
        {
            Calls.Add($"{change.Joined.Count} of {context.MemberCount} joined");
            context.ScheduleRound(TimeSpan.FromSeconds(1));
        }
    }
}
