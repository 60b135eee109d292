using NodeGroups.Caching;
using NodeGroups.Protocol;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>A bounded model check: from each of some states, it tries every order of a few events among three instances, and
/// then reads on all, and compares their copies.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class EventOrderTests
{
    public enum StartState
    {
        InStep,

        /// <summary>The last instance has just started, and has yet to copy.</summary>
        Joining,

        /// <summary>Both others withhold their leases from the last instance.</summary>
        Slow,

        /// <summary>One has done so for a while, and the last lease of the other still runs.</summary>
        BecomingSlow,

        /// <summary>The last instance has evicted a removal, while a renewal of that entry is under way to it.</summary>
        RemovalEvicted,

        /// <summary>The first instance has written several pages that the others lack, and then the key.</summary>
        Backlog,

        /// <summary>The last instance has just started, and the key is on the last of several pages of its copy.</summary>
        JoiningInPages,

        /// <summary>A write of the first instance has reached only the second, a tick ago.</summary>
        PartlyReplicated,

        /// <summary>A backlog has lasted for nearly a lease, in which one page has arrived in each tick.</summary>
        LongBacklog,
    }

    [Test]
    public void No_order_of_three_events_should_allow_a_stale_read([Values] StartState start) => Search(start, depth: 3);

    [Test]
    [Category("Soak")]
    public void No_order_of_four_events_should_allow_a_stale_read([Values] StartState start) => Search(start, depth: 4);

    /// <summary>No write waits for a removed peer, so a lease would let it serve stale reads.</summary>
    [Test]
    public void Held_pull_of_a_removed_peer_should_get_no_lease()
    {
        ModelCluster cluster = Create(StartState.InStep);
        cluster.FindLink(asker: 0, answerer: 1).Fail(CallResult.Stopping);

        cluster.Write(0, isRemoval: false);

        Assert.That(cluster.FindLink(asker: 1, answerer: 0).Outcome?.Page?.GrantsLease, Is.False);
        Assert.That(cluster.FindLink(asker: 2, answerer: 0).Outcome?.Page?.GrantsLease, Is.True);
    }

    [Test]
    public void Instance_in_a_backlog_should_answer_a_held_pull_after_it_has_removed_all_peers()
    {
        ModelCluster cluster = Create(StartState.LongBacklog);

        cluster.Apply(new ModelEvent(EventKind.Kill, 0));
        cluster.Apply(new ModelEvent(EventKind.Stop, 1));
        cluster.ReadEverywhere();
        cluster.CompareCopies();

        Assert.That(cluster.Violation, Is.Null);
    }

    [TestCase(null, 2)]
    [TestCase(1, 6)]
    [TestCase(2, 6)]
    public void Writes_of_a_third_instance_should_end_a_hold_only_if_either_side_is_late(int? late, int pages)
    {
        ModelCluster cluster = Create(StartState.InStep);
        if (late is { } number)
        {
            cluster.Instances[number].IsSlow = true;
        }

        cluster.Run(ticks: 6);
        ModelLink link = cluster.FindLink(asker: 2, answerer: 1);
        HashSet<long> pulls = [link.Pull!.Number];
        for (int tick = 0; tick < 6; tick++)
        {
            cluster.Write(0, isRemoval: false);
            cluster.Run(ticks: 1);
            pulls.Add(link.Pull!.Number);
        }

        Assert.That(pulls, Has.Count.EqualTo(pages + 1));
    }

    /// <summary>Searches breadth first, so that a failure has the fewest events. Each order runs from the start.</summary>
    private static void Search(StartState start, int depth)
    {
        Queue<(ModelEvent[] Events, ModelEvent[] Skipped)> orders = new([([], [])]);
        int tried = 0;
        for (; orders.TryDequeue(out var order); tried++)
        {
            ModelCluster cluster = Create(start);
            Array.ForEach(order.Events, cluster.Apply);
            List<ModelEvent> possible = order.Events.Length < depth ? cluster.ListPossibleEvents() : [];
            foreach (ModelEvent next in possible.Except(order.Skipped))
            {
                // Partial order reduction: of two independent events, that of the lower instance comes first.
                orders.Enqueue(([.. order.Events, next], [.. possible.Where(other => next.IsLocal && other.IsLocal && other.At < next.At)]));
            }

            cluster.ReadEverywhere();
            cluster.CompareCopies();
            if (cluster.Violation is { } violation)
            {
                Assert.Fail($"{violation} The events were: {string.Join(", ", order.Events)}");
            }
        }

        TestContext.Out.WriteLine($"{tried} orders");
        Assert.That(tried, Is.GreaterThan(1000));
    }

    private static ModelCluster Create(StartState start)
    {
        ModelCluster cluster = new(
            lastLimit: start == StartState.RemovalEvicted ? 2000 : null,
            pageBytes: start is StartState.Backlog or StartState.LongBacklog or StartState.JoiningInPages ? 1024 : CacheLimits.PageBytes);
        (ModelInstance first, ModelInstance second, ModelInstance last) = (cluster.Instances[0], cluster.Instances[1], cluster.Instances[2]);
        cluster.Start(start is StartState.Joining or StartState.JoiningInPages ? [first, second] : cluster.Instances);
        cluster.Write(0, isRemoval: false);
        cluster.Run(ticks: 0);
        switch (start)
        {
            case StartState.Joining:
                cluster.Start([last]);
                break;
            case StartState.JoiningInPages:
                cluster.Crawl(0, pages: 3, pageBytes: 700);
                cluster.Run(ticks: 0);
                cluster.Start([last]);
                break;
            case StartState.Backlog:
                cluster.Crawl(0, pages: 4, pageBytes: 700);
                cluster.Write(0, isRemoval: false);
                break;
            case StartState.LongBacklog:
                cluster.Crawl(0, pages: 12, pageBytes: 700);
                cluster.Write(0, isRemoval: false);
                for (int tick = 0; tick < 7; tick++)
                {
                    cluster.Apply(new ModelEvent(EventKind.Tick));
                    for (int reader = 1; reader <= 2; reader++)
                    {
                        cluster.Apply(new ModelEvent(EventKind.ReceiveAnswer, reader, 0));
                        cluster.Apply(new ModelEvent(EventKind.ReceivePull, 0, reader));
                    }

                    // A link that is silent for a lease would count as cut.
                    cluster.Deliver(link => link.Answerer != first);
                }

                break;
            case StartState.PartlyReplicated:
                cluster.Write(0, isRemoval: false);
                cluster.Apply(new ModelEvent(EventKind.ReceiveAnswer, 1, 0));
                cluster.Apply(new ModelEvent(EventKind.ReceivePull, 0, 1));
                cluster.Apply(new ModelEvent(EventKind.Tick));
                break;
            case StartState.Slow or StartState.BecomingSlow:
                last.IsSlow = true;
                first.Slow.Add(last);
                second.Slow.AddRange(start == StartState.Slow ? [last] : []);
                cluster.Run(ticks: 12);
                second.Slow.Add(last);
                cluster.Run(ticks: 3);
                break;
            case StartState.RemovalEvicted:
                cluster.MakeRenewalDue();
                cluster.Write(0, isRemoval: true);
                cluster.Apply(new ModelEvent(EventKind.ReceiveAnswer, 2, 0));
                cluster.Crawl(0, pages: 3, pageBytes: 700);
                cluster.Apply(new ModelEvent(EventKind.ReceivePull, 0, 2));
                cluster.Apply(new ModelEvent(EventKind.ReceiveAnswer, 2, 0));
                cluster.Read(second);
                cluster.Apply(new ModelEvent(EventKind.Tick));
                cluster.Apply(new ModelEvent(EventKind.ReceiveAnswer, 1, 0));
                cluster.Apply(new ModelEvent(EventKind.ReceivePull, 0, 1));
                cluster.Apply(new ModelEvent(EventKind.ReceiveAnswer, 1, 0));
                break;
        }

        Assert.That(cluster.History.Owed, Is.Not.Null);
        return cluster;
    }
}
