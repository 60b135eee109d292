using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary>A new instance that gets no answer does not take itself for the cluster, and the old one finds it if it
/// has.</summary>
internal sealed class LoneStartTests
{
    private static readonly ValueMap<int> s_limits = ValueMap.Create<int>("limits");

    public enum Answer
    {
        Lists,
        Throws,
        Hangs,
    }

    [Test]
    public Task Values_should_survive_a_deployment_in_which_the_source_fails_for_a_while(
        [Values(Answer.Throws, Answer.Hangs)] Answer answer) =>
        TestCluster.RunAsync(1, answer, static async (cluster, answer) =>
        {
            Registry registry = new();
            TestHost old = await StartWithValueAsync(cluster, "old", registry.Use);
            registry.Listed.Add(old.Address);
            registry.Answer = answer;

            Task<TestHost> starting = StartAsync(cluster, "next", registry.Use);
            await Task.WhenAny(starting, cluster.DelayAsync(Seconds(12)));
            registry.Answer = Answer.Lists;
            TestHost next = await starting;
            await cluster.StopAsync(old);

            Assert.That(await CountValuesAsync(next), Is.EqualTo(1));
        });

    [Test]
    public Task Instance_that_could_not_ask_should_not_start_with_another_new_one() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Registry registry = new();
            TestHost old = await StartWithValueAsync(cluster, "old", registry.Use);
            registry.Listed.Add(old.Address);
            registry.Answer = Answer.Throws;
            Task<TestHost> first = StartAsync(cluster, "first", registry.Use);
            await cluster.DelayAsync(Seconds(3));

            Registry partial = new();
            partial.Listed.Add(cluster.Hosts[1].Address);
            Task<TestHost> second = StartAsync(cluster, "second", partial.Use);
            await Task.WhenAny(first, cluster.DelayAsync(Seconds(5)));
            registry.Answer = Answer.Lists;

            Assert.That(await CountValuesAsync(await first), Is.EqualTo(1));
            Assert.That(await CountValuesAsync(await second), Is.EqualTo(1));
        });

    [Test]
    public Task New_instance_should_wait_for_a_listed_one_that_stalls([Values] bool usesFolder) =>
        TestCluster.RunAsync(1, usesFolder, static async (cluster, usesFolder) =>
        {
            Registry registry = new();
            Action<IHostApplicationBuilder> configure = usesFolder ? UseFolder : registry.Use;
            TestHost old = await StartWithValueAsync(cluster, "old", configure);
            registry.Listed.Add(old.Address);
            cluster.Pause(old, Seconds(15));

            TestHost next = await StartAsync(cluster, "next", configure);

            Assert.That(await CountValuesAsync(next), Is.EqualTo(1));
        });

    [TestCase(Answer.Lists, 5)]
    [TestCase(Answer.Throws, 24)]
    [TestCase(Answer.Hangs, 24)]
    public Task First_instance_should_wait_long_only_without_an_answer(Answer answer, int seconds) =>
        TestCluster.RunAsync(1, (answer, seconds), static async (cluster, given) =>
        {
            await StartAsync(cluster, "first", new Registry { Answer = given.answer }.Use);

            Assert.That(cluster.Elapsed.TotalSeconds, Is.EqualTo(given.seconds).Within(0.1));
        });

    [TestCase(false, 5)]
    [TestCase(true, 24)]
    public Task Listed_instance_that_has_ended_should_delay_the_start_only_if_it_is_silent(bool isSilent, int seconds) =>
        TestCluster.RunAsync(1, (isSilent, seconds), static async (cluster, given) =>
        {
            Registry registry = new();
            TestHost old = await StartAsync(cluster, "old", registry.Use);
            registry.Listed.Add(old.Address);
            Action<TestHost> end = given.isSilent ? cluster.Crash : cluster.Kill;
            end(old);

            TimeSpan start = await cluster.MeasureAsync(() => StartAsync(cluster, "next", registry.Use));

            Assert.That(start.TotalSeconds, Is.EqualTo(given.seconds).Within(0.1));
        });

    [Test]
    public Task Old_instances_should_find_a_successor_that_has_started_alone([Values(1, 2)] int count) =>
        TestCluster.RunManyAsync([1, 2, 3], count, static async (cluster, count) =>
        {
            Registry registry = new();
            for (int i = 0; i < count; i++)
            {
                registry.Listed.Add((await StartWithValueAsync(cluster, $"old{i}", registry.Use)).Address);
            }

            await cluster.DelayAsync(Seconds(30));
            TestHost[] old = [.. cluster.Hosts];
            TestHost next = await StartAsync(cluster, "next", new Registry().Use);
            registry.Listed.Add(next.Address);

            await Task.WhenAll(old.Select(cluster.StopAsync));

            Assert.That(await CountValuesAsync(next), Is.EqualTo(1));
        });

    [Test]
    public Task Source_that_hangs_should_hardly_delay_a_stop() => TestCluster.RunAsync(1, static async cluster =>
    {
        Registry registry = new();
        TestHost only = await StartWithValueAsync(cluster, "only", registry.Use);
        registry.Answer = Answer.Hangs;

        Assert.That(await cluster.MeasureAsync(() => cluster.StopAsync(only)), Is.LessThan(Seconds(0.6)));
    });

    private static void UseFolder(IHostApplicationBuilder host) =>
        host.Services.AddNodeGroups(static options => options.SeedsFolder = "seeds");

    private static Task<TestHost> StartAsync(
        TestCluster cluster, string name, Action<IHostApplicationBuilder> configure) =>
        cluster.StartAsync(name, configure, new TestHostSetup { KeepsSeeds = true });

    private static async Task<TestHost> StartWithValueAsync(
        TestCluster cluster, string name, Action<IHostApplicationBuilder> configure)
    {
        TestHost host = await StartAsync(cluster, name, configure);
        await (await host.Node.All.GetValuesAsync(s_limits)).SetAsync("max", 100);
        return host;
    }

    private static async Task<int> CountValuesAsync(TestHost host) =>
        (await host.Node.All.GetValuesAsync(s_limits)).Entries.Count;

    /// <summary>A source that lists only ready instances.</summary>
    private sealed class Registry : ISeedSource
    {
        public List<NodeAddress> Listed { get; } = [];

        public Answer Answer { get; set; }

        public void Use(IHostApplicationBuilder host) => host.Services.AddNodeGroups(options =>
        {
            options.IsSeed = true;
            options.SeedSources.Add(this);
        });

        public async ValueTask<IReadOnlyList<NodeAddress>> FindAsync(CancellationToken cancellationToken)
        {
            if (Answer == Answer.Hangs)
            {
                await Task.Delay(Timeout.Infinite, cancellationToken);
            }

            return Answer == Answer.Throws ? throw new IOException("The registry is closed.") : [.. Listed];
        }
    }
}
