using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

internal sealed class TagTests
{
    private static readonly RpcMethod<int, string> s_name = RpcMethod.Create<int, string>("name");

    [Test]
    public Task Selection_should_call_only_members_with_the_tag_from_its_start_on() =>
        TestCluster.RunManyAsync([1, 2, 3], static async cluster =>
        {
            await StartAsync(cluster, "w1", "worker");
            await StartAsync(cluster, "web", "web");
            await StartAsync(cluster, "w2", "worker");
            await cluster.DelayAsync(TimeSpan.FromSeconds(1));
            IGroup all = (await cluster.StartAsync("late")).Node.All;
            GroupSelection workers = all.Where("role", "worker");

            GroupReply<string> replies = await workers.CallAllAsync(s_name, 0);
            string any = await workers.CallAnyAsync(s_name, 0);

            using (Assert.EnterMultipleScope())
            {
                Assert.That(replies.Results, Is.EquivalentTo(["w1", "w2"]));
                Assert.That(any, Is.AnyOf("w1", "w2"));
                Assert.That(workers.Where("zone", "a").Members, Is.Empty);
            }

            Task<string> nobody = all.Where("role", "cook").CallAnyAsync(s_name, 0).AsTask();
            await ((Task)nobody).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Assert.That(nobody.Exception?.InnerException?.Message, Does.Contain("all where role=cook"));
        });

    [Test]
    public Task Tags_should_show_in_every_group_and_change_at_most_once_a_second() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            INode tagged = (await StartAsync(cluster, "tagged", "worker")).Node;
            Assert.That(tagged.All.View.Members[0].Tags["role"], Is.EqualTo("worker"));
            IGroup orders = await (await cluster.StartAsync("other")).Node.JoinAsync("orders");
            await tagged.JoinAsync("orders");
            await cluster.DelayAsync(TimeSpan.FromSeconds(1));
            ulong version = orders.View.Version;

            for (int i = 1; i <= 50; i++)
            {
                tagged.SetTag("load", $"{i}");
                await cluster.DelayAsync(TimeSpan.FromMilliseconds(10));
            }

            tagged.SetTag("role", null);
            await cluster.DelayAsync(TimeSpan.FromSeconds(0.6));

            using (Assert.EnterMultipleScope())
            {
                Assert.That(string.Concat(orders.View.Find(tagged.Id)!.Tags), Is.EqualTo("[load, 50]"));
                Assert.That(orders.View.Version, Is.EqualTo(version + 2));
            }
        });

    [Test]
    public Task Tag_should_be_gossiped_neither_at_the_start_nor_when_it_is_set_to_its_value() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            await cluster.StartAsync("seed");
            INode node = (await StartAsync(cluster, "tagged", "worker")).Node;

            node.SetTag("role", "worker");
            node.SetTag("absent", null);
            await cluster.DelayAsync(Seconds(3));

            Assert.That(node.GetStatus().Totals.RumorsPublished, Is.Zero);
        });

    [Test]
    public Task New_node_should_gossip_its_tags_if_its_seed_node_may_not_have_forwarded_them() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost seed = await cluster.StartAsync("seed");
            INode node = (await StartAsync(cluster, "tagged", "worker")).Node;
            await cluster.StartAsync("other");

            cluster.Kill(seed);
            await cluster.DelayAsync(Seconds(3));

            Assert.That(node.GetStatus().Totals.RumorsPublished, Is.EqualTo(1));
        });

    [Test]
    public Task Tags_should_return_with_their_member_after_a_long_cut() =>
        TestCluster.RunManyAsync([1, 2, 3], static async cluster =>
        {
            TestHost[] hosts = await Task.WhenAll(Enumerable.Range(0, 4).Select(i => StartAsync(cluster, $"h{i}", "a")));
            await cluster.UntilAsync(
                () => hosts.All(static host => host.Node.All.Where("role", "a").Members.Count == 4));
            cluster.Cut(hosts[..2], hosts[2..]);
            await cluster.DelayAsync(TimeSpan.FromMinutes(1));
            hosts[0].Node.SetTag("role", "b");
            await cluster.DelayAsync(TimeSpan.FromMinutes(12));

            cluster.Heal();
            await cluster.UntilAsync(() => hosts.All(static host => host.Node.All.View.Members.Count == 4));

            await cluster.UntilAsync(
                () => hosts.Select(static host => host.Node.All).All(static all =>
                    (all.Where("role", "a").Members.Count, all.Where("role", "b").Members.Count) == (3, 1)),
                TimeSpan.FromSeconds(2));
        });

    [Test]
    [Category("Slow")]
    public Task Tags_of_many_new_nodes_should_reach_all_without_a_message_for_each() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            const int Count = 110;
            TestHost seed = await StartAsync(cluster, "seed", "early");
            TestHost[] others =
                await Task.WhenAll(Enumerable.Range(1, Count - 1).Select(i => StartAsync(cluster, $"h{i}", "early")));
            TestHost[] hosts = [seed, .. others];
            await cluster.UntilAsync(() => AllSee("early", Count), TimeSpan.FromSeconds(5));
            long published = hosts.Sum(static host => host.Node.GetStatus().Totals.RumorsPublished);
            await cluster.DelayAsync(TimeSpan.FromSeconds(20));

            await StartAsync(cluster, "late", "late");

            await cluster.UntilAsync(() => AllSee("late", 1), TimeSpan.FromSeconds(2));
            Assert.That(published, Is.LessThan(Count / 3));

            bool AllSee(string role, int count) =>
                hosts.All(host => host.Node.All.Where("role", role).Members.Count == count);
        });

    [Test]
    [Sweep]
    public Task Selection_should_find_a_member_right_after_its_start_among_many([Range(1, 3)] int seed) =>
        TestCluster.RunAsync(seed, static async cluster =>
        {
            const int Members = 40;
            await StartAsync(cluster, "seed", "seed");
            TestHost caller = await StartAsync(cluster, "caller", "caller");
            await Task.WhenAll(
                Enumerable.Range(2, Members - 3).Select(i => StartAsync(cluster, $"h{i}", "other")));

            // The exchanges of those joins must have ended, or one of them could bring the last tags by chance.
            await cluster.DelayAsync(Seconds(0.5));
            await StartAsync(cluster, "last", "wanted");
            await cluster.UntilAsync(() => caller.Node.All.View.Members.Count == Members);
            await cluster.DelayAsync(TimeSpan.FromMilliseconds(20));
            GroupSelection wanted = caller.Node.All.Where("role", "wanted");

            Assert.That(await wanted.CallAnyAsync(s_name, 0), Is.EqualTo("last"));
        });

    [Test]
    public Task Tags_beyond_a_limit_should_be_refused() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            INode node = (await cluster.StartAsync("one")).Node;
            for (int i = 0; i < 32; i++)
            {
                node.SetTag($"t{i}", "x");
            }

            using (Assert.EnterMultipleScope())
            {
                Assert.That(
                    () => node.SetTag("more", "x"),
                    Throws.ArgumentException.With.Message.Contains("limited to 32"));
                Assert.That(
                    () => node.SetTag("t0", new string('ü', 500)),
                    Throws.ArgumentException.With.Message.Contains("1024"));
                Assert.That(() => node.SetTag("nodegroups.stores", null), Throws.ArgumentException);
                Assert.That(
                    new NodeOptions { Tags = { ["a b"] = "x" } }.Validate, Throws.TypeOf<NodeOptionsException>());
            }
        });

    private static Task<TestHost> StartAsync(TestCluster cluster, string name, string role) =>
        cluster.StartAsync(
            name,
            host => host.Services.AddNodeGroups(options =>
            {
                options.Tags["role"] = role;
                options.Handle(s_name, (_, _, _) => ValueTask.FromResult(name));
            }));
}
