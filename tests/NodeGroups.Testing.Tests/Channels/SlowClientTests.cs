using static NodeGroups.Testing.Tests.HubSteps;

namespace NodeGroups.Testing.Tests;

/// <summary>Clients of a hub that read more slowly than they are sent to.</summary>
[Category("Slow")]
internal sealed class SlowClientTests
{
    [Test]
    public Task Download_should_wait_for_a_client_that_pauses() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost a = await cluster.StartServerAsync("a");
            PacedClient ann = await cluster.ConnectAsync(a, "ann");
            ann.BlockedUntil = cluster.Elapsed + Seconds(3);

            await cluster.RepeatAsync(1000, () => a.Hub().SendConnectionAsync("ann", "Part", Kilobytes(30)));

            Assert.That((ann.Received.Count, ann.IsClosed), Is.EqualTo((1000, false)));
        });

    [Test]
    public Task Download_should_wait_for_a_client_that_reads_steadily() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost a = await cluster.StartServerAsync("a");
            PacedClient ann = await cluster.ConnectAsync(a, "ann");
            ann.MegabitsPerSecond = 4;

            await cluster.RepeatAsync(500, () => a.Hub().SendConnectionAsync("ann", "Part", Kilobytes(32)));

            Assert.That((ann.Received.Count, ann.IsClosed), Is.EqualTo((500, false)));
        });

    [Test]
    public Task Burst_should_reach_a_user_that_reads_fast() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost a = await cluster.StartServerAsync("a");
            PacedClient ann = await cluster.ConnectAsync(a, "ann");
            ann.MegabitsPerSecond = 50;

            await cluster.RepeatAsync(2000, () => a.Hub().SendUserAsync("ann", "Part", Kilobytes(10)));
            await cluster.DelayAsync(Seconds(5));

            Assert.That((ann.Received.Count, ann.IsClosed), Is.EqualTo((2000, false)));
        });

    [Test]
    public Task Queues_that_follow_a_pause_of_the_server_should_close_no_healthy_client() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost a = await cluster.StartServerAsync("a");
            PacedClient ann = await cluster.ConnectAsync(a, "ann");
            ann.MegabitsPerSecond = 20;
            TestHost[] senders = [await cluster.StartServerAsync("b"), await cluster.StartServerAsync("c")];

            cluster.Pause(a, Seconds(15));
            await cluster.RepeatAsync(
                300,
                () => Task.WhenAll(senders.Select(static one => one.Hub().SendAllAsync("News", Kilobytes(50)))),
                pause: Seconds(0.1));
            await cluster.DelayAsync(Seconds(5));

            Assert.That((ann.Received.Count, ann.IsClosed), Is.EqualTo((600, false)));
        });

    [Test]
    public Task Client_that_never_reads_should_hold_its_sender_once_and_then_be_closed() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost a = await cluster.StartServerAsync("a");
            PacedClient ann = await cluster.ConnectAsync(a, "ann");
            ann.BlockedUntil = Seconds(1000);

            TimeSpan waited = await cluster.RepeatAsync(
                22, () => a.Hub().SendConnectionAsync("ann", "Part", Kilobytes(1000)), pause: Seconds(1));

            Assert.That(waited, Is.EqualTo(Seconds(30)).Within(Seconds(0.1)));
            Assert.That(ann.IsClosed);
        });
}
