using static NodeGroups.Testing.Tests.HubSteps;

namespace NodeGroups.Testing.Tests;

/// <summary>Servers of a hub that answer late, or not at all for a time.</summary>
[Category("Slow")]
internal sealed class SlowServerTests
{
    [Test]
    public Task Slow_server_should_fall_behind_alone_and_catch_up() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost a = await cluster.StartServerAsync("a");
            PacedClient ann = await cluster.ConnectAsync(a, "ann");
            TestHost b = await cluster.StartServerAsync("b");
            PacedClient bob = await cluster.ConnectAsync(b, "bob");
            cluster.Latency = Seconds(0.3);

            TimeSpan waited = await cluster.RepeatAsync(
                2500, () => a.Hub().SendAllAsync("News", Kilobytes(5)), pause: Seconds(0.01));

            Assert.That((waited, ann.Received.Count), Is.EqualTo((TimeSpan.Zero, 2500)));
            cluster.Latency = Seconds(0.001);
            await cluster.UntilAsync(() => bob.Received.Count == 2500);
            Assert.That(cluster.FindEvents(EventIds.ChannelMemberLeftBehind), Has.Length.EqualTo(1));
        });

    [Test]
    public Task Server_that_stalls_and_then_answers_slowly_should_hold_no_sender() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost a = await cluster.StartServerAsync("a");
            PacedClient ann = await cluster.ConnectAsync(a, "ann");
            TestHost b = await cluster.StartServerAsync("b");
            cluster.Pause(b, Seconds(10));
            cluster.Latency = Seconds(0.3);

            TimeSpan waited = await cluster.RepeatAsync(
                200, () => a.Hub().SendGroupAsync("ann", "News", Kilobytes(50)), pause: Seconds(0.1));

            Assert.That((waited, ann.Received.Count), Is.EqualTo((TimeSpan.Zero, 200)));
        });

    [Test]
    public Task Burst_should_wait_for_a_healthy_server_and_lose_nothing() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost a = await cluster.StartServerAsync("a");
            PacedClient ann = await cluster.ConnectAsync(a, "ann");
            TestHost b = await cluster.StartServerAsync("b");
            PacedClient bob = await cluster.ConnectAsync(b, "bob");
            cluster.Latency = Seconds(0.005);

            await cluster.RepeatAsync(500, () => a.Hub().SendAllAsync("News", Kilobytes(100)));

            await cluster.UntilAsync(() => bob.Received.Count == ann.Received.Count);
            Assert.That(cluster.FindEvents(EventIds.ChannelMemberLeftBehind), Is.Empty);
        });

    [Test]
    public Task Paused_server_should_lose_no_message_to_the_traffic_of_others() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost a = await cluster.StartServerAsync("a");
            PacedClient ann = await cluster.ConnectAsync(a, "ann");
            TestHost b = await cluster.StartServerAsync("b");

            // The user connects just after a mute of his name has expired, which must not make his messages expendable.
            await cluster.RepeatAsync(2, () => a.Hub().SendUserAsync("bob", "Early", []), pause: Seconds(0.1));
            await cluster.RepeatAsync(3, () => a.Hub().SendUserAsync("bob", "Early", []), pause: Seconds(0.8));
            PacedClient bob = await cluster.ConnectAsync(b, "bob");
            await SendForASecondAsync();

            cluster.Pause(b, Seconds(15));
            TimeSpan elapsed = await cluster.RepeatAsync(15, SendForASecondAsync);
            await cluster.DelayAsync(Seconds(5));

            Assert.That((bob.Received.Count, ann.Received.Count), Is.EqualTo((16, 160)));
            Assert.That(elapsed, Is.EqualTo(Seconds(15)).Within(Seconds(0.1)));

            async Task SendForASecondAsync()
            {
                await a.Hub().SendUserAsync("bob", "Mail", []);
                await cluster.RepeatAsync(
                    10, () => a.Hub().SendGroupAsync("ann", "Video", Kilobytes(100)), pause: Seconds(0.1));
            }
        });

    [Test]
    public Task First_client_should_get_broadcasts_while_its_server_waits_for_a_paused_one() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost a = await cluster.StartServerAsync("a");
            cluster.Pause(await cluster.StartServerAsync("b"), Seconds(10));
            TestHost c = await cluster.StartServerAsync("c");
            PacedClient first = new(cluster, "first");

            Task connecting = c.Hub().OnConnectedAsync(first);
            await a.Hub().SendAllAsync("News", []);
            await cluster.DelayAsync(Seconds(0.1));

            Assert.That(first.Received, Is.EqualTo(["News"]));
            await connecting;
        });
}
