using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary>Shared values while members come, go and are cut off.</summary>
internal sealed class ValueFaultTests
{
    private static readonly ValueMap<int> s_numbers = ValueMap.Create<int>("numbers");
    private static readonly TimeSpan s_secondTry = TimeSpan.FromSeconds(0.6);
    private static readonly int[] s_seeds = [1, 2, 3];

    [Test]
    [Category("Slow")]
    public Task Nodes_that_join_together_should_each_get_all_values() =>
        TestCluster.RunManyAsync(s_seeds, static async cluster =>
        {
            TestHost[] hosts = await StartAsync(cluster, 10);
            ISharedValues<int> first = await JoinAsync(hosts[0]);
            for (int i = 0; i < 2000; i++)
            {
                await first.SetAsync($"key-{i}", i);
            }

            await cluster.DelayAsync(TimeSpan.FromSeconds(1));

            int[] counts = await Task.WhenAll(hosts[1..].Select(static async host =>
                await JoinAsync(host) is { IsComplete: true } copy ? copy.Entries.Count : -1));

            Assert.That(counts, Is.All.EqualTo(2000));
        });

    [Test]
    public Task Joining_nodes_should_stay_incomplete_while_the_member_with_the_values_is_silent() =>
        TestCluster.RunManyAsync(s_seeds, static async cluster =>
        {
            TestHost[] hosts = await StartAsync(cluster, 3);
            await (await JoinAsync(hosts[0])).SetAsync("a", 1);
            await cluster.DelayAsync(TimeSpan.FromSeconds(1));
            cluster.Pause(hosts[0], TimeSpan.FromSeconds(2.5));

            ISharedValues<int>[] copies = await Task.WhenAll(hosts[1..].Select(JoinAsync));

            Assert.That(copies.Select(static copy => copy.Entries.Count), Is.All.EqualTo(1));
        });

    [Test]
    [Category("Slow")]
    public Task Nodes_that_first_see_only_each_other_should_wait_for_the_member_with_the_values() =>
        TestCluster.RunManyAsync(Enumerable.Range(1, 20), static async cluster =>
        {
            TestHost[] hosts = await StartAsync(cluster, 3);
            await Task.WhenAll(hosts[1..].Select(cluster.StopAsync));
            await (await hosts[0].Node.All.GetValuesAsync(s_numbers)).SetAsync("a", 1);

            int[] counts = await Task.WhenAll(hosts[1..].Select(async host =>
            {
                await cluster.RestartAsync(host);
                return (await host.Node.All.GetValuesAsync(s_numbers)).Entries.Count;
            }));

            Assert.That(counts, Is.All.EqualTo(1));
        });

    [Test]
    public Task Both_sides_of_a_long_cut_should_agree_and_keep_removals() =>
        TestCluster.RunManyAsync(s_seeds, static async cluster =>
        {
            TestHost[] hosts = await StartAsync(cluster, 6);
            ISharedValues<int>[] copies = await JoinAllAsync(hosts);
            await copies[0].SetAsync("removed", 1);
            await cluster.UntilAsync(() => copies.All(static copy => copy.Entries.Count == 1));
            cluster.Cut(hosts[..3], hosts[3..]);
            await cluster.DelayAsync(TimeSpan.FromMinutes(1));
            await copies[0].SetAsync("both", 1);
            await copies[0].RemoveAsync("removed");
            await cluster.DelayAsync(TimeSpan.FromSeconds(1));
            await copies[5].SetAsync("both", 2);
            await cluster.DelayAsync(TimeSpan.FromMinutes(12));

            cluster.Heal();
            await cluster.UntilAsync(() => hosts.All(static host => host.Node.All.View.Members.Count == 6));

            await cluster.UntilAsync(
                () => copies.All(static copy => copy.Entries.Count == 1 && copy.GetValueOrDefault("both", 0) == 2),
                TimeSpan.FromSeconds(2));
        });

    [Test]
    public Task Write_should_beat_a_value_from_a_clock_that_is_a_year_ahead() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await StartAsync(cluster, 2);
            ISharedValues<int>[] copies = await JoinAllAsync(hosts);
            hosts[1].ClockOffset = TimeSpan.FromDays(365);
            await copies[1].SetAsync("a", 1);

            await copies[0].SetAsync("a", 2);

            Assert.That(copies.Select(static copy => copy.Entries["a"]), Is.All.EqualTo(2));
        });

    [Test]
    public Task Write_should_be_confirmed_by_a_second_member_if_the_first_is_silent() =>
        TestCluster.RunManyAsync(s_seeds, static async cluster =>
        {
            TestHost[] hosts = await StartAsync(cluster, 3);
            ISharedValues<int>[] copies = await JoinAllAsync(hosts);
            cluster.Crash(hosts[1]);
            TimeSpan start = cluster.Elapsed;

            WriteResult result = await copies[0].SetAsync("a", 1);

            Assert.That(result.IsCopied ? cluster.Elapsed - start : TimeSpan.MaxValue, Is.LessThan(s_secondTry));
        });

    [Test]
    public Task Values_that_no_program_opens_should_survive_the_replacement_of_all_members() =>
        TestCluster.RunManyAsync(s_seeds, static async cluster =>
        {
            TestHost old = await cluster.StartAsync("h0");
            ISharedValues<int> numbers = await old.Node.All.GetValuesAsync(s_numbers);
            for (int i = 0; i < 2000; i++)
            {
                await numbers.SetAsync($"key-{i}", i);
            }

            for (int i = 1; i <= 3; i++)
            {
                TestHost next = await cluster.StartAsync($"h{i}");
                await cluster.StopAsync(old);
                old = next;
            }

            Assert.That((await old.Node.All.GetValuesAsync(s_numbers)).Entries, Has.Count.EqualTo(2000));
        });

    [Test]
    public Task Nodes_without_values_should_make_no_calls_at_rest() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await StartAsync(cluster, 5);
            await cluster.DelayAsync(TimeSpan.FromMinutes(1));
            long before = CountCalls();

            await cluster.DelayAsync(TimeSpan.FromMinutes(10));

            // Each node compares its services and schedules every 30 seconds.
            Assert.That(CountCalls() - before, Is.EqualTo(5 * 20));

            long CountCalls() => hosts.Sum(static host => host.Node.GetStatus().Totals.CallsStarted);
        });

    private static async Task<TestHost[]> StartAsync(TestCluster cluster, int count)
    {
        for (int i = 0; i < count; i++)
        {
            await cluster.StartAsync($"h{i}");
        }

        await cluster.UntilAsync(() => cluster.Hosts.All(host => host.Node.All.View.Members.Count == count));
        return [.. cluster.Hosts];
    }

    private static async Task<ISharedValues<int>[]> JoinAllAsync(TestHost[] hosts)
    {
        ISharedValues<int>[] copies = await Task.WhenAll(hosts.Select(JoinAsync));
        await Task.WhenAll(
            hosts.Select(host => host.Node.Groups.Find("orders")!.WaitForMembersAsync(hosts.Length).AsTask()));
        return copies;
    }

    private static async Task<ISharedValues<int>> JoinAsync(TestHost host) =>
        await (await host.Node.JoinAsync("orders")).GetValuesAsync(s_numbers);
}
