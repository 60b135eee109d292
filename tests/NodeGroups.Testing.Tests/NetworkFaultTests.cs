namespace NodeGroups.Testing.Tests;

/// <summary>Cuts, losses and delays.</summary>
public sealed class NetworkFaultTests
{
    [Test]
    public Task Cut_should_hold_frames_in_its_directions_until_it_heals() => TestCluster.RunAsync(
        seed: 1,
        static async cluster =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(3);
            (TestHost one, TestHost two, TestHost three) = (hosts[0], hosts[1], hosts[2]);
            await one.PostAsync(two, "connect");

            cluster.Cut(one, two);
            Task held = Task.WhenAll(one.PostAsync(two, "a"), one.PostAsync(two, "b"), two.PostAsync(one, "c"));
            await one.PostAsync(three, "around");
            cluster.Heal(one, three);
            await cluster.DelayAsync(Seconds(1));
            Assert.That(one.Mail().Concat(two.Mail()), Is.EqualTo(["connect"]));
            cluster.Heal(two, one);
            await held;
            Assert.That(two.Mail(), Is.EqualTo(["connect", "a", "b"]));

            cluster.CutOneWay(one, two);
            Task<int>[] calls = [one.PostAsync(two, "held"), two.PostAsync(one, "passes")];
            await cluster.DelayAsync(Seconds(1));
            Assert.That(one.Mail().Concat(two.Mail()), Does.Contain("passes").And.Not.Contain("held"));
            Assert.That(calls.Where(call => call.IsCompleted), Is.Empty);
            cluster.Heal();
            Assert.That(await Task.WhenAll(calls), Is.EqualTo([4, 6]));
        });

    [Test]
    public Task Sides_of_a_cut_should_part_and_merge_again() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartManyAsync(4);
        Assert.That(() => cluster.Cut(hosts[..2], hosts[1..]), Throws.ArgumentException.With.Message.Contains("w2"));
        Assert.That(() => cluster.Cut([], hosts), Throws.ArgumentException);

        cluster.Cut(hosts[..2], hosts[2..]);
        await cluster.DelayAsync(TimeSpan.FromMinutes(2));
        Assert.That(hosts.Select(host => string.Concat(host.Sees())), Is.EqualTo(["w1w2", "w1w2", "w3w4", "w3w4"]));

        cluster.Heal();
        await cluster.UntilWholeAsync();
    });

    [Test]
    public Task Latency_and_loss_should_apply_to_each_frame() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartManyAsync(2);
        TimeSpan usual = await cluster.MeasureAsync(() => hosts[0].PostAsync(hosts[1], "fast"));
        cluster.Latency = TimeSpan.FromMilliseconds(100);
        TimeSpan slow = await cluster.MeasureAsync(() => hosts[0].PostAsync(hosts[1], "slow"));
        Assert.That((usual.TotalMilliseconds, slow.TotalMilliseconds) is ( >= 0.75 and <= 1.25, >= 150 and <= 250),
            $"{usual} and {slow}");

        cluster.Latency = TimeSpan.Zero;
        cluster.Loss = 0.25;
        for (int i = 0; i < 200; i++)
        {
            _ = hosts[0].PostAsync(hosts[1], "perhaps");
        }

        await cluster.DelayAsync(Seconds(1));
        Assert.That(hosts[1].Mail().Count(text => text == "perhaps"), Is.InRange(115, 185));
    });

    [Test]
    public Task Write_that_stalls_should_break_the_connection() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        TestHost[] hosts = [await StartAsync("w1"), await StartAsync("w2"), await StartAsync("w3")];
        await cluster.UntilWholeAsync();
        await hosts[0].PostAsync(hosts[1], "connect");

        // The third host vouches for both, so only the write can end the connection.
        cluster.Cut(hosts[0], hosts[1]);
        _ = hosts[0].PostAsync(hosts[1], "first");
        for (int i = 0; i < 100; i++)
        {
            _ = hosts[0].PostAsync(hosts[1], new string('x', 30_000));
        }

        await cluster.DelayAsync(Seconds(2));
        cluster.Heal();
        await cluster.DelayAsync(Seconds(5));
        await hosts[0].PostAsync(hosts[1], "last");
        Assert.That(hosts[1].Mail().Where(text => text.Length < 10), Is.EqualTo(["connect", "last"]));

        Task<TestHost> StartAsync(string name) => cluster.StartAsync(name, host =>
        {
            Applications.Usual(host);
            host.Services.AddNodeGroups(options => options.Transport = new() { WriteTimeout = Seconds(1) });
        });
    });
}
