using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

public sealed class MissingRumorsTests
{
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(20);
    private static readonly NodeId Origin = GossipProbe.IdOf(9);
    private static readonly NodeId One = GossipProbe.IdOf(1);
    private static readonly NodeId Two = GossipProbe.IdOf(2);

    [Test]
    public void It_should_request_late_and_from_each_holder_and_the_origin_until_rumors_are_no_longer_retained()
    {
        MissingRumors missing = Create();
        Assert.That(missing.Add(Origin, 1, One, default));
        Assert.That(missing.Add(Origin, 1, Two, default), Is.False);
        Assert.That(missing.TryTake(GossipProbe.At(0.0012), out _, out _, out _), Is.False);
        List<(double Time, NodeId Holder)> asked = [];
        while (!missing.Next.IsNever)
        {
            MonotonicTime now = missing.Next;
            if (missing.TryTake(now, out _, out ulong sequence, out NodeId holder))
            {
                Assert.That(sequence, Is.EqualTo(1));
                asked.Add((now.Ticks / (double)TimeSpan.TicksPerSecond, holder));
            }
        }

        Assert.That(asked[..4].Select(one => one.Holder), Is.EqualTo(new[] { Two, One, Origin, Two }));
        double[] times = [0.00125, 0.02625, 0.05125, 0.07625];
        Assert.That(asked[..4].Select(one => one.Time), Is.EqualTo(times).Within(1e-9));
        Assert.That(asked[^1].Time, Is.InRange(50, 60), "as long as the holder may retain it");
        Assert.That(asked, Has.Count.LessThan(60));
        Assert.That(missing.Add(Origin, 1, One, default), "forgotten");
    }

    [Test]
    public void Memory_for_a_rush_should_be_returned_after_it()
    {
        MissingRumors missing = Create();
        for (ulong sequence = 1; sequence <= 10_000; sequence++)
        {
            missing.Add(Origin, sequence, One, default);
        }

        Assert.That(missing.Capacity, Is.AtLeast(10_000));
        for (ulong sequence = 1; sequence <= 10_000; sequence++)
        {
            missing.Complete(Origin, sequence, One, default);
        }

        Assert.That(missing.TryTake(GossipProbe.At(60), out _, out _, out _), Is.False);
        Assert.That(missing.Capacity, Is.LessThan(100));
        Assert.That(missing.Add(Origin, 1, One, GossipProbe.At(61)));
    }

    [Test]
    public void A_further_holder_should_get_a_request_when_the_first_does_not_answer_in_time()
    {
        MissingRumors missing = Create();
        missing.Add(Origin, 1, One, default);
        for (double time = 0.005; time < 0.1; time = missing.Next.Ticks / (double)TimeSpan.TicksPerSecond)
        {
            Assert.That(missing.TryTake(missing.Next, out _, out _, out _));
        }

        missing.Add(Origin, 1, Two, GossipProbe.At(0.07));
        Assert.That(missing.TryTake(GossipProbe.At(0.07), out _, out _, out _), Is.False, "asked a moment ago");
        missing.Add(Origin, 1, Two, GossipProbe.At(0.08));
        Assert.That(missing.TryTake(GossipProbe.At(0.08), out _, out _, out _));
    }

    [Test]
    public void A_holder_that_is_gone_should_be_ignored()
    {
        MissingRumors missing = Create();
        missing.Add(Origin, 1, One, default);
        missing.Add(Origin, 1, Two, default);
        MonotonicTime now = GossipProbe.At(0.005);
        Assert.That(missing.TryTake(now, out _, out _, out NodeId holder) && holder == Two);
        missing.OnHolderGone(Origin, 1, Two, now);
        Assert.That(missing.TryTake(now, out _, out _, out holder) && holder == One);
        missing.OnHolderGone(Origin, 1, One, now);
        Assert.That(missing.TryTake(now, out _, out _, out holder) && holder == Origin);
    }

    [Test]
    public void It_should_wait_longer_after_an_early_request_and_shorter_when_nothing_comes_by_itself()
    {
        MissingRumors missing = Create();
        missing.Add(Origin, 1, One, default);
        missing.TryTake(GossipProbe.At(0.005), out _, out _, out _);
        Assert.That(missing.Complete(Origin, 1, Two, GossipProbe.At(0.02)), Is.False, "it came by itself");
        Assert.That(missing.Complete(Origin, 1, One, GossipProbe.At(0.03)), "the answer");
        Assert.That(missing.Complete(Origin, 1, One, GossipProbe.At(0.03)), Is.False, "a third copy");
        Assert.That(missing.Waits.ArrivalDelay.TotalSeconds, Is.EqualTo(0.04).Within(1e-9));
        for (ulong s = 2; s < 40; s++)
        {
            MonotonicTime now = GossipProbe.At(s);
            missing.Add(Origin, s, One, now);
            missing.TryTake(GossipProbe.At(s + 0.1), out _, out _, out _);
            Assert.That(missing.Complete(Origin, s, One, GossipProbe.At(s + 0.5)));
        }

        Assert.That(missing.Waits.ArrivalDelay.TotalSeconds, Is.EqualTo(0.00125).Within(1e-9));
    }

    [Test]
    public void It_should_not_wait_longer_for_an_arrival_than_two_answers_take()
    {
        MissingRumors missing = Create();
        missing.Add(Origin, 1, One, default);
        missing.Complete(Origin, 1, Two, GossipProbe.At(0.7));
        missing.Add(Origin, 2, One, GossipProbe.At(1));
        Assert.That(missing.TryTake(GossipProbe.At(1.049), out _, out _, out _), Is.False);
        Assert.That(missing.TryTake(GossipProbe.At(1.051), out _, out _, out _));
    }

    [Test]
    public void It_should_wait_longer_while_most_requests_are_needless()
    {
        MissingRumors missing = Create();
        for (ulong s = 1; s <= 20; s++)
        {
            missing.Add(Origin, s, One, default);
        }

        while (missing.TryTake(GossipProbe.At(0.03), out _, out _, out _))
        {
            // Requests all of them.
        }

        for (ulong s = 1; s <= 20; s++)
        {
            missing.Complete(Origin, s, Two, GossipProbe.At(0.3));
        }

        Assert.That(missing.Waits.ArrivalDelay.TotalSeconds, Is.EqualTo(0.6).Within(1e-9), "twice the lag");
        missing.Add(Origin, 21, One, GossipProbe.At(1));
        missing.TryTake(GossipProbe.At(1.7), out _, out _, out _);
        missing.Complete(Origin, 21, One, GossipProbe.At(1.71));
        Assert.That(missing.Waits.ArrivalDelay.TotalSeconds, Is.LessThan(0.6), "one was needed");
        missing.Add(Origin, 22, One, GossipProbe.At(11));
        Assert.That(missing.Waits.ArrivalDelay.TotalSeconds, Is.LessThan(0.06), "forgotten");
    }

    [Test]
    public void A_slow_moment_should_be_forgotten_though_nothing_lags_after_it()
    {
        MissingRumors missing = Create();
        missing.Add(Origin, 1, One, default);
        missing.TryTake(GossipProbe.At(0.1), out _, out _, out _);
        Assert.That(missing.Complete(Origin, 1, One, GossipProbe.At(0.9)), "a slow answer");
        missing.Add(Origin, 2, One, GossipProbe.At(1));
        missing.Complete(Origin, 2, Two, GossipProbe.At(1.7));
        missing.Add(Origin, 3, One, GossipProbe.At(2));
        Assert.That(missing.TryTake(GossipProbe.At(3.39), out _, out _, out _), Is.False, "twice the lag");
        missing.Forget(Origin, 3);
        missing.Add(Origin, 4, One, GossipProbe.At(15));
        Assert.That(missing.TryTake(GossipProbe.At(15.051), out _, out _, out _), "twice what an answer needs");
    }

    [Test]
    public void The_second_of_two_copies_from_the_same_holder_should_not_count_as_an_answer()
    {
        MissingRumors missing = Create();
        missing.Add(Origin, 1, One, default);
        missing.TryTake(GossipProbe.At(0.005), out _, out _, out _);
        Assert.That(missing.Complete(Origin, 1, One, GossipProbe.At(0.006)));
        Assert.That(missing.Complete(Origin, 1, One, GossipProbe.At(0.007)), Is.False);
    }

    [Test]
    public void The_wait_should_not_grow_by_an_answer_that_comes_after_a_request_to_another()
    {
        MissingRumors missing = Create();
        missing.Add(Origin, 1, One, default);
        missing.Add(Origin, 1, Two, default);
        Assert.That(missing.TryTake(GossipProbe.At(0.002), out _, out _, out NodeId first));
        Assert.That(missing.TryTake(GossipProbe.At(0.03), out _, out _, out NodeId second));
        missing.Complete(Origin, 1, first, GossipProbe.At(0.031));
        Assert.That(missing.Complete(Origin, 1, second, GossipProbe.At(0.04)), "the answer");
        Assert.That(missing.Waits.ArrivalDelay.TotalSeconds, Is.EqualTo(0.00125).Within(1e-9));
    }

    [Test]
    public void It_should_leave_an_announced_rumor_to_the_strategy_for_a_while()
    {
        MissingRumors missing = Create();
        missing.Add(Origin, 1, One, default);
        missing.AddAnnounced(Origin, 1, Two, GossipProbe.At(0.001));
        Assert.That(missing.TryTake(GossipProbe.At(2), out _, out _, out _), Is.False);
        missing.OnRequested(Origin, 1, Two, GossipProbe.At(2));
        Assert.That(missing.TryTake(GossipProbe.At(3.9), out _, out _, out _), Is.False);
        Assert.That(missing.TryTake(GossipProbe.At(4.1), out _, out _, out NodeId holder));
        Assert.That(holder, Is.EqualTo(One), "the other was asked by the strategy");
    }

    [Test]
    public void It_should_stay_bounded()
    {
        MissingRumors missing = Create();
        for (ulong s = 1; s <= 20_000; s++)
        {
            Assert.That(missing.Add(Origin, s, One, default), Is.EqualTo(s <= 16_384));
        }
    }

    private static MissingRumors Create()
    {
        GossipSettings settings = new();
        return new MissingRumors(settings, new GossipDelays(settings, new LatencyEstimate(RoundTrip, default)));
    }
}
