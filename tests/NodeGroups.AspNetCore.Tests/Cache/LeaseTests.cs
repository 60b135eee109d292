using Microsoft.Extensions.Time.Testing;
using NodeGroups.Caching;
using NodeGroups.Protocol;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>When an instance may serve, and when its writes may return. Three instances are in step at first.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class LeaseTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly ManualInstance _a;
    private readonly ManualInstance _b;
    private readonly ManualInstance _c;

    public LeaseTests()
    {
        _a = new ManualInstance(1, _clock) { NamesPeers = true };
        _b = new ManualInstance(2, _clock);
        _c = new ManualInstance(3, _clock);
        _a.CatchUp(_b, _c);
        _b.CatchUp(_a, _c);
        _c.CatchUp(_a, _b);
        Assert.That(new[] { _a.Serves, _b.Serves, _c.Serves }, Is.All.True);
    }

    [Test]
    public void New_instance_should_wait_for_those_that_an_answer_names_unless_they_are_gone()
    {
        ManualInstance joining = new(4, _clock);
        _a.Roster.OnFailure(_a.PeerOf(_c), CallResult.Stopping, isPortClosed: false, _a.Now);

        joining.CatchUp(_a);
        Assert.That(joining.Serves, Is.False);

        joining.CatchUp(_b);
        Assert.That(joining.Serves, Is.True);
    }

    [Test]
    public void New_instance_that_meets_only_starting_ones_should_wait_for_a_running_one()
    {
        (ManualInstance first, ManualInstance second) = (new(4, _clock), new(5, _clock) { IsStarting = true });

        first.CatchUp(second);
        Assert.That(first.Serves, Is.False);

        _clock.Advance(CacheLimits.StartupSearchTimeout);
        first.CatchUp(second);
        Assert.That(first.Serves, Is.True);
    }

    [Test]
    public void First_instance_should_wait_a_tick_for_a_member_whose_cache_may_be_starting()
    {
        (ManualInstance first, ManualInstance second) = (new(4, _clock), new(5, _clock));

        first.Roster.OnFailure(first.PeerOf(second), CallResult.UnknownMethod, isPortClosed: false, first.Now);
        Assert.That(first.Serves, Is.False);

        _clock.Advance(CacheLimits.TickInterval);
        Assert.That(first.Serves, Is.True);
    }

    [Test]
    public void Instance_that_wakes_should_wait_for_each_peer_and_trust_no_answer_under_way()
    {
        _a.Pull(_c, meanwhile: () => Pause(_a, seconds: 1.5));

        _a.CatchUp(_b);
        Assert.That(_a.Serves, Is.False);
        _a.CatchUp(_c);
        Assert.That(_a.Serves, Is.True);
    }

    [Test]
    public void Instance_that_wakes_should_wait_for_a_peer_that_has_either_answered_or_pulled([Values] bool answers, [Values] bool pulls)
    {
        _clock.Advance(Seconds(5));
        _b.CatchUp(answers ? [_a, _c] : [_a]);
        _c.CatchUp(pulls ? [_b] : []);

        Pause(_b, seconds: 1.5);
        _b.CatchUp(_a);

        Assert.That(_b.Serves, Is.EqualTo(!answers && !pulls));
    }

    [Test]
    public void Instance_whose_peers_have_ended_during_a_long_pause_should_look_for_their_successors()
    {
        Pause(_a, seconds: 4);
        _a.Roster.OnFailure(_a.PeerOf(_b), CallResult.Unreachable, isPortClosed: true, _a.Now);
        _a.Roster.OnFailure(_a.PeerOf(_c), CallResult.Unreachable, isPortClosed: true, _a.Now);

        Assert.That(_a.Serves, Is.False);
        _clock.Advance(CacheLimits.SuccessorSearchTimeout);
        Assert.That(_a.Serves, Is.True);
    }

    [Test]
    public void Instance_that_was_paused_for_an_hour_should_copy_anew_unless_it_is_alone([Values] bool isAlone)
    {
        ManualInstance paused = isAlone ? new(4, _clock) : _a;
        paused.Set("own", "entry");
        _b.Set(Key, "entry");
        _a.CatchUp(_b);

        Pause(paused, seconds: 3600);
        _a.CatchUp(_b);

        Assert.That(paused.Holds("own"), Is.EqualTo(isAlone));
        Assert.That(_a.Holds(Key), Is.True);
    }

    [Test]
    public void Peer_that_is_given_up_should_make_the_instance_ask_the_others_again_for_its_last_writes()
    {
        Pause(_a, seconds: 1.5);
        _clock.Advance(CacheLimits.SilenceTimeout - Seconds(0.1));
        _a.CatchUp(_b);
        _a.Roster.OnTick(_a.Now);
        Assert.That(_a.PeerOf(_c).Held.Standing, Is.EqualTo(PeerRelevance.Awaited));

        _clock.Advance(Seconds(0.1));
        _a.Pull(_b, meanwhile: () => _a.Roster.OnTick(_a.Now));

        Assert.That(_a.Serves, Is.False);
        _a.CatchUp(_b);
        Assert.That(_a.Serves, Is.True);
    }

    [TestCase(false, true)]
    [TestCase(true, true)]
    [TestCase(false, false)]
    public void Silence_should_count_only_for_a_prompt_instance_that_asks(bool isStarved, bool asks)
    {
        if (!asks)
        {
            _a.PeerOf(_c).Held.OnPullsStopped();
        }

        if (isStarved)
        {
            _a.Starve();
        }

        _clock.Advance(Seconds(1));
        Assert.That(_a.Serves, Is.True);
        _clock.Advance(Seconds(4));
        _a.CatchUp(_b);
        Assert.That(_a.Serves, Is.EqualTo(asks && !isStarved));

        _a.PeerOf(_c).Await(_a.Now);
        _clock.Advance(CacheLimits.SilenceTimeout);
        _a.Roster.OnTick(_a.Now);
        Assert.That(_a.PeerOf(_c).Held.Standing == PeerRelevance.Abandoned, Is.EqualTo(asks && !isStarved));
    }

    [Test]
    public void Backlog_without_a_lease_should_hold_up_callers_for_long_only_on_a_fast_link([Values] bool isLinkThin)
    {
        _b.Set(Key, new string('x', 900_000));
        Pause(_a, seconds: 1.5);

        for (int i = 0; i < 6; i++)
        {
            _a.Roster.OnTick(_a.Now);
            _a.CatchUp(_c);
            int bytes = _a.Pull(_b).Parts.Sum(static part => part.Size);
            _clock.Advance(Seconds(isLinkThin ? 0.5 + (bytes / 5000.0) : 0.9));
        }

        Assert.That(_a.Holds(Key), Is.False);
        Assert.That(_a.Serves, Is.EqualTo(isLinkThin));
    }

    [Test]
    public void Slow_instance_should_ask_the_others_after_one_has_left_whose_writes_did_not_wait([Values] bool doesOtherWithhold)
    {
        _b.FindsSlow = _a;
        _clock.Advance(CacheLimits.LeaseDuration);
        _a.CatchUp(_b, _c);
        _c.FindsSlow = doesOtherWithhold ? _a : null;
        _a.CatchUp(_c);

        _a.Roster.OnFailure(_a.PeerOf(_b), CallResult.Stopping, isPortClosed: false, _a.Now);

        long ticket = _a.Roster.LastPull;
        Assert.That(_a.Roster.MayServe(ticket, _a.Now), Is.False);
        _a.Pull(_c);
        Assert.That(_a.Roster.MayServe(ticket, _a.Now), Is.True);
    }

    [TestCase(1.9, true, PullStep.AtOnce)]
    [TestCase(1.9, false, PullStep.OnDemand)]
    [TestCase(2.0, true, PullStep.OnDemand)]
    public void Slow_instance_should_confirm_at_once_what_still_waits_for_it(double seconds, bool hasChange, PullStep next)
    {
        _b.FindsSlow = _a;
        _clock.Advance(Seconds(seconds));
        if (hasChange)
        {
            _b.Set(Key, "entry");
        }

        _a.Pull(_b);

        Assert.That(_a.PeerOf(_b).NextPull, Is.EqualTo(next));
    }

    [TestCase(true, 9.9, false)]
    [TestCase(true, 10, true)]
    [TestCase(false, 0, true)]
    public void Late_answer_of_a_peer_that_pulls_should_be_reported_unless_it_has_just_started(bool isNew, double seconds, bool isReported)
    {
        ManualInstance peer = isNew ? new ManualInstance(4, _clock) : _b;
        _a.PeerOf(peer).OnFailure(isPortClosed: false);
        _clock.Advance(Seconds(seconds));
        OpenPull pull = _a.StartPull(peer);
        _clock.Advance(Seconds(1));
        peer.Pull(_a);

        Assert.That(pull.ShowsPartitionFromRunningPeer(new PullOutcome(Page: null, CallResult.TimedOut)), Is.EqualTo(isReported));
    }

    [Test]
    public void Peer_that_leaves_within_its_lease_should_hold_up_no_caller()
    {
        _b.FindsSlow = _a;
        _a.CatchUp(_b);
        Assert.That(_a.Serves, Is.True);

        _a.Roster.OnFailure(_a.PeerOf(_b), CallResult.Stopping, isPortClosed: false, _a.Now);

        Assert.That(_a.Serves, Is.True);
    }

    [Test]
    public void New_instance_should_wait_longer_for_a_silent_one_than_a_running_instance_does()
    {
        ManualInstance joining = new(4, _clock);
        joining.PeerOf(_a);

        _clock.Advance(CacheLimits.StartupSilenceTimeout - Seconds(0.1));
        joining.Roster.OnTick(joining.Now);
        Assert.That(joining.Serves, Is.False);

        _clock.Advance(Seconds(0.1));
        joining.Roster.OnTick(joining.Now);
        Assert.That(joining.Serves, Is.True);
    }

    [Test]
    public void Pull_should_name_a_departed_writer_only_if_it_is_not_in_step([Values] bool isInStep)
    {
        _c.Set(Key, "entry");
        _a.CatchUp(_c);
        _a.Lose(_c, CallResult.Stopping);
        _a.CatchUp(_b);
        if (!isInStep)
        {
            _a.PeerOf(_b).Log.FallOutOfStep();
        }

        Pull pull = _a.StartPull(_b).Request;

        Assert.That(pull.Known.Any(progress => progress.Writer == _c.Copy.Self), Is.EqualTo(!isInStep));
    }

    [Test]
    public void Call_without_a_lease_should_need_an_answer_to_a_later_pull()
    {
        _b.FindsSlow = _a;
        _clock.Advance(CacheLimits.LeaseDuration);
        _a.CatchUp(_b, _c);
        long ticket = _a.Roster.LastPull;
        Assert.That(_a.Roster.MayServe(ticket, _a.Now), Is.False);

        _a.Pull(_b);

        Assert.That(_a.Roster.MayServe(ticket, _a.Now), Is.True);
    }

    [TestCase(1.9, false, false)]
    [TestCase(2.0, false, true)]
    [TestCase(2.0, true, false)]
    public void Write_should_wait_for_each_lease_and_longer_in_a_starved_instance(double seconds, bool isStarved, bool returns)
    {
        _a.Set(Key, "entry");
        if (isStarved)
        {
            _a.Starve();
        }

        _clock.Advance(Seconds(seconds));
        _b.CatchUp(_a);

        Assert.That(_a.IsConfirmed, Is.EqualTo(returns));
    }

    [Test]
    public void Write_should_wait_for_a_slow_instance_only_while_that_is_its_last([Values] bool isStarved)
    {
        _a.FindsSlow = _c;
        _a.PeerOf(new ManualInstance(4, _clock));
        _clock.Advance(CacheLimits.LeaseDuration);
        _c.CatchUp(_a);
        if (isStarved)
        {
            _a.Starve();
        }

        _a.Set(Key, "first");
        _b.CatchUp(_a);
        Assert.That(_a.IsConfirmed, Is.True);

        _a.Roster.OnFailure(_a.PeerOf(_b), CallResult.Unreachable, isPortClosed: true, _a.Now);
        Assert.That(_a.IsConfirmed, Is.False);
        _clock.Advance(CacheLimits.LeaseDuration);
        Assert.That(_a.IsConfirmed, Is.True);
    }

    [Test]
    public void Write_should_wait_for_a_peer_that_serves_without_having_pulled([Values] bool doesItWait)
    {
        ManualInstance other = new(4, _clock);
        _clock.Advance(CacheLimits.LeaseDuration);
        Assert.That(doesItWait || other.Serves, Is.True);

        _b.Pull(other);
        _b.Set(Key, "entry");

        Assert.That(_b.IsConfirmed, Is.EqualTo(doesItWait));
    }

    [TestCase(CallResult.TimedOut, 1.9, true)]
    [TestCase(CallResult.TimedOut, 2.0, false)]
    [TestCase(CallResult.Busy, 2.0, true)]
    [TestCase(CallResult.UnknownMethod, 2.0, true)]
    [TestCase(CallResult.Stopping, 0, false)]
    public void Peer_outside_the_view_should_stay_while_it_has_a_lease_or_answers(CallResult result, double seconds, bool stays)
    {
        _clock.Advance(Seconds(seconds));

        _a.Roster.OnFailure(_a.PeerOf(_b), result, isPortClosed: false, _a.Now);

        Assert.That(_a.Roster.Peers, Has.Count.EqualTo(stays ? 2 : 1));
    }

    [Test]
    public void Change_should_come_from_its_writer_alone_unless_it_has_replaced_an_unconfirmed_write()
    {
        _a.Set("replaced", "unconfirmed");
        _clock.Advance(Seconds(0.1));
        _b.Set("replaced", "later");
        _b.Set(Key, "entry");
        _a.CatchUp(_b);

        _c.Pull(_a);
        Assert.That((_c.Read("replaced"), _c.Holds(Key)), Is.EqualTo(("later", false)));

        _clock.Advance(CacheLimits.LeaseDuration);
        _c.Pull(_a);
        Assert.That(_c.Holds(Key), Is.True);
    }

    [Test]
    public void Instance_that_has_emptied_itself_should_get_the_changes_of_a_departed_writer_again()
    {
        _c.Set(Key, "entry");
        _a.CatchUp(_c);
        _b.CatchUp(_c, _a);
        _b.Lose(_c, CallResult.Stopping);
        _b.CatchUp(_a);

        Pause(_b, seconds: 3600);
        _b.CatchUp(_a);

        Assert.That(_b.Holds(Key), Is.True);
    }

    [Test]
    public void Large_value_should_arrive_whole_behind_a_deferred_change_although_it_is_replaced_on_its_way()
    {
        _b.Set("deferred", "entry");
        _a.CatchUp(_b);
        _a.Set(Key, new string('x', 600_000));
        Assert.That(_c.Pull(_a).IsComplete, Is.False);
        Assert.That((_c.Holds("deferred"), _c.Holds(Key)), Is.EqualTo((true, false)));
        _c.Pull(_a);

        _a.Set(Key, new string('y', 600_000));
        _c.CatchUp(_a);

        Assert.That(_c.Read(Key), Is.EqualTo(new string('y', 600_000)));
    }

    [TestCase(0, 6)]
    [TestCase(1, 5)]
    public void Part_that_does_not_continue_the_last_one_should_be_refused(int gap, int length)
    {
        EntryPart first = new(Key, new EntryVersion(1, 1, new EntryExpiry(long.MaxValue, 0, 0)), _b.Copy.Self, 1, default, 5, 0, new byte[2]);
        CachePeer peer = _a.PeerOf(_b);
        peer.TryApplyPage(_a.StartPull(_b), new Page([first], 0, IsComplete: false), _a.Now);

        Page next = new([first with { Offset = 2 + gap, Length = length }], 0, IsComplete: false);

        Assert.That(peer.TryApplyPage(_a.StartPull(_b), next, _a.Now), Is.False);
    }

    [Test]
    public void Instance_that_stops_should_believe_only_a_complete_copy_that_is_confirmed_afterwards()
    {
        Follower follower = _a.PeerOf(_b).Follower;
        _clock.Advance(Seconds(0.1));
        TimeSpan stop = _a.Now;
        _b.Pull(_a);
        Assert.That(follower.Has(_a.Copy.Log.End, stop), Is.False);

        _b.Pull(_a);
        Assert.That(follower.Has(_a.Copy.Log.End, stop), Is.True);

        _a.Set(Key, "entry");
        Assert.That(follower.Has(_a.Copy.Log.End, stop), Is.False);
    }

    [Test]
    public void Instance_that_wakes_should_not_give_a_peer_up_for_one_failed_pull()
    {
        Pause(_a, seconds: 3);

        _a.Roster.OnFailure(_a.PeerOf(_b), CallResult.Unreachable, isPortClosed: false, _a.Now);
        _a.CatchUp(_c);
        Assert.That(_a.Serves, Is.False);

        _a.CatchUp(_b);
        Assert.That(_a.Serves, Is.True);
    }

    private void Pause(ManualInstance instance, double seconds)
    {
        TimeSpan since = instance.Now;
        _clock.Advance(Seconds(seconds));
        instance.Roster.OnPause(since, instance.Now);
    }
}
