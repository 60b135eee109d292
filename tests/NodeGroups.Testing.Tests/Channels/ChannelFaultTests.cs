using NodeGroups.Channels;

namespace NodeGroups.Testing.Tests;

/// <summary>Channels through cuts, with slow and stalled members.</summary>
internal sealed class ChannelFaultTests
{
    private const int Megabyte = 1 << 20;

    [Test]
    public Task Cut_should_lose_messages_only_beyond_the_limits_and_then_report_a_gap() =>
        TestCluster.RunManyAsync([1, 2, 3], static async cluster =>
        {
            Pair pair = await Pair.OpenAsync(cluster);

            // The member fails and returns within a minute.
            cluster.Cut(pair.Sender, pair.Receiver);
            await pair.SendAsync(1, 30, bytes: 100, pause: Seconds(0.5));
            Assert.That((pair.Channel.Members.Count, pair.Channel.Recipients.Count), Is.EqualTo((0, 1)));
            cluster.Heal();
            await cluster.UntilAsync(() => pair.Seen.Contains("30"), Seconds(2));
            Assert.That(pair.TakeSeen(), Is.EqualTo(["lost", .. Numbers(1, 30)]));
            await cluster.UntilWholeAsync();
            await cluster.DelayAsync(2 * cluster.Latency);

            // The queue overflows. The sender waits until the member counts as stalled, and not again.
            cluster.Cut(pair.Sender, pair.Receiver);
            TimeSpan waited = await cluster.MeasureAsync(() => pair.SendAsync(31, 50, Megabyte));
            cluster.Heal();
            await cluster.UntilAsync(() => pair.Seen.Contains("50"));
            Assert.That(waited, Is.InRange(Seconds(2), Seconds(3.1)));
            Assert.That(pair.TakeSeen().Where(one => one != "lost"), Is.EqualTo(["gap", .. Numbers(43, 50)]));
            await cluster.UntilWholeAsync();

            // The queue ends.
            cluster.Cut(pair.Sender, pair.Receiver);
            await pair.SendAsync(51, 51, bytes: 100, pause: Seconds(90));
            Assert.That(pair.Channel.Recipients, Is.Empty);
            cluster.Heal();
            await cluster.UntilAsync(() => pair.Channel.Members.Count == 1 && pair.Seen.Contains("gap"));
            await pair.SendAsync(52, 52, bytes: 100, pause: Seconds(1));
            Assert.That(pair.TakeSeen(), Is.EqualTo(["lost", "gap", "52"]));
        });

    [Test]
    public Task Member_that_needs_seconds_to_reply_should_get_its_messages_meanwhile(
        [Values(0.6, 1.2, 3)] double delay, [Values] bool isStarved) =>
        TestCluster.RunAsync(1, (delay, isStarved), static async (cluster, slowness) =>
        {
            Pair pair = await Pair.OpenAsync(cluster);
            pair.Receiver.Lag = slowness.isStarved ? TimeSpan.Zero : Seconds(slowness.delay);
            pair.Receiver.Starve(slowness.isStarved ? Seconds(slowness.delay) : TimeSpan.Zero);

            await pair.SendAsync(1, 60, bytes: 100, pause: Seconds(0.5));

            await cluster.UntilAsync(() => pair.Seen.Contains("60"), Seconds(6 * slowness.delay));
            Assert.That(pair.TakeSeen().Where(one => one != "lost"), Is.EqualTo(Numbers(1, 60)));
        });

    [Test]
    public Task Sender_should_wait_only_once_for_a_member_that_needs_seconds_to_reply([Values(1.2, 2, 3)] double lag) =>
        TestCluster.RunAsync(1, lag, static async (cluster, lag) =>
        {
            Pair pair = await Pair.OpenAsync(cluster);
            pair.Receiver.Lag = Seconds(lag);
            await pair.SendAsync(1, 50, bytes: 50_000, pause: Seconds(0.1));

            TimeSpan taken = await cluster.MeasureAsync(() => pair.SendAsync(51, 150, 50_000, pause: Seconds(0.1)));

            Assert.That(taken, Is.LessThan(Seconds(10.1)));
        });

    [Test]
    public Task Opening_during_a_cut_should_report_a_gap_when_that_ends([Values] bool isCut) =>
        TestCluster.RunAsync(1, isCut, static async (cluster, isCut) =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(2);
            INodeChannel channel = await hosts[0].Node.OpenChannelAsync("numbers", new Pair(cluster, hosts[1], hosts[0]));
            Pair late = new(cluster, hosts[0], hosts[1]);
            if (isCut)
            {
                cluster.Cut(hosts[0], hosts[1]);
            }

            await hosts[1].Node.OpenChannelAsync("numbers", late);
            Assert.That(channel.Recipients, Has.Count.EqualTo(isCut ? 0 : 1));
            cluster.Heal();
            await cluster.UntilAsync(() => channel.Members.Count == 1);
            await channel.SendAsync(channel.Members[0], Pair.Message(1, 10));
            await cluster.UntilAsync(() => late.Seen.Contains("1"));

            Assert.That(late.Seen, Is.EqualTo(isCut ? ["gap", "1"] : (string[])["1"]));
        });

    [Test]
    public Task Starved_sender_should_wait_rather_than_drop_messages() => TestCluster.RunAsync(1, static async cluster =>
    {
        Pair pair = await Pair.OpenAsync(cluster);
        pair.Sender.Starve(Seconds(2));
        Task sending = pair.SendAsync(1, 20, Megabyte);

        await cluster.DelayAsync(Seconds(15));
        pair.Sender.Starve(TimeSpan.Zero);
        await sending;

        await cluster.UntilAsync(() => pair.Seen.Contains("20"));
        Assert.That(pair.TakeSeen().Where(one => one != "lost"), Is.EqualTo(Numbers(1, 20)));
    });

    [Test]
    public Task Gap_should_follow_the_last_lost_message_when_only_the_receiver_has_given_up() =>
        TestCluster.RunManyAsync([1, 2, 3, 4, 5, 6, 7, 8], static async cluster =>
        {
            Pair pair = await Pair.OpenAsync(cluster);
            cluster.Latency = TimeSpan.FromMilliseconds(50);
            cluster.Cut(pair.Sender, pair.Receiver);
            await pair.SendAsync(1, 1, bytes: 100, pause: Seconds(1));

            // The paused sender does not count the receiver's absence, and keeps its queue.
            cluster.Pause(pair.Sender, Seconds(90));
            await cluster.DelayAsync(Seconds(89));
            cluster.Heal();
            await cluster.UntilAsync(() => pair.Seen.Contains("gap"));
            pair.TakeSeen();
            await pair.SendAsync(2, 2, bytes: 100, pause: Seconds(5));

            Assert.That(pair.TakeSeen(), Does.Contain("2").Or.Contain("gap"));
        });

    [Test]
    public Task Queue_of_a_crashed_member_should_end_when_another_node_has_its_address() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Pair pair = await Pair.OpenAsync(cluster);
            cluster.Crash(pair.Receiver);
            await cluster.DelayAsync(Seconds(20));
            Assert.That(pair.Channel.Recipients, Has.Count.EqualTo(1));

            await cluster.RestartAsync(pair.Receiver);

            await cluster.UntilAsync(() => pair.Channel.Recipients.Count == 0, Seconds(5));
        });

    [Test]
    public Task Sender_should_wait_for_a_slow_member_and_lose_nothing() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Pair pair = await Pair.OpenAsync(cluster);
            pair.Sender.UploadLimit = 650_000;
            Member member = pair.Channel.Members[0];
            using CancellationTokenSource impatient = new();

            Task[] sends = [.. Enumerable.Range(1, 12).Select(number => pair.Channel
                .SendAsync(member, Pair.Message(number, Megabyte), number == 6 ? impatient.Token : default).AsTask())];
            await cluster.DelayAsync(Seconds(4));
            await impatient.CancelAsync();

            Assert.That(sends[^1].IsCompleted, Is.False);
            await cluster.UntilAsync(() => pair.Seen.Contains("12"));
            Assert.That(pair.TakeSeen(), Is.EqualTo([.. Numbers(1, 5), .. Numbers(7, 12)]));
            Assert.That(sends[5].IsCanceled);
        });

    [Test]
    public Task Sends_that_are_not_awaited_should_not_pile_up_without_a_limit() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Pair pair = await Pair.OpenAsync(cluster);
            byte[] message = Pair.Message(1, Megabyte);

            await Task.WhenAll(
                [.. new int[100].Select(_ => pair.Channel.SendAsync(pair.Channel.Members[0], message).AsTask())]);
            await cluster.DelayAsync(Seconds(1));

            // 63 can wait, and 8 fit the queue.
            Assert.That(pair.Seen, Is.EqualTo(["gap", .. Enumerable.Repeat("1", 71)]));
        });

    [Test]
    public Task Sender_should_wait_for_a_slow_member_only_until_the_lag_limit() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Pair pair = await Pair.OpenAsync(cluster, lagLimit: Seconds(0.5));
            cluster.Latency = Seconds(0.2);

            TimeSpan waited = await cluster.MeasureAsync(() => pair.SendAsync(1, 20, Megabyte));
            cluster.Latency = Seconds(0.001);
            await cluster.UntilAsync(() => pair.Seen.Contains("20"));

            Assert.That(waited, Is.EqualTo(Seconds(0.5)).Within(Seconds(0.01)));
            Assert.That(pair.Seen, Is.EqualTo(Numbers(1, 20)));
        });

    [Test]
    public Task Message_that_waits_for_its_poll_should_not_count_as_lag() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        Pair pair = await Pair.OpenAsync(cluster, lagLimit: Seconds(0.02));
        await pair.SendAsync(1, 1, bytes: 100, pause: Seconds(0.03));

        for (int number = 2; number <= 60; number++)
        {
            await pair.Channel.SendAsync(pair.Channel.Members[0], Pair.Message(number, Megabyte));
        }

        await cluster.UntilAsync(() => pair.Seen.Contains("60"));
        Assert.That(pair.Seen, Is.EqualTo(Numbers(1, 60)));
    });

    [Test]
    [Category("Slow")]
    public Task Overflow_should_drop_expendable_messages_first_and_report_a_gap() =>
        TestCluster.RunManyAsync([1, 2, 3, 4, 5, 6], static async cluster =>
        {
            Pair pair = await Pair.OpenAsync(cluster);
            Member member = pair.Channel.Members[0];
            int[] sizes = [.. new int[100].Select(_ => cluster.Random.Next(1, 140_000))];
            cluster.Cut(pair.Sender, pair.Receiver);

            for (int number = 1; number <= sizes.Length; number++)
            {
                await pair.Channel.SendExpendableAsync(member, new byte[cluster.Random.Next(1, 400_000)]);
                await pair.SendAsync(number, number, sizes[number - 1]);
            }

            cluster.Heal();
            await cluster.UntilAsync(() => pair.Seen.Contains("100") && pair.Seen.Contains("gap"));
            Assert.That(pair.Seen.Where(one => one is not ("0" or "gap" or "lost")), Is.EqualTo(Numbers(1, 100)));
            Assert.That(pair.Sizes[1..101], Is.EqualTo(sizes));
        });

    [Test]
    public Task Distant_member_should_get_many_batches_in_a_round_trip() => TestCluster.RunAsync(1, static async cluster =>
    {
        cluster.Latency = Seconds(0.015);
        Pair pair = await Pair.OpenAsync(cluster);

        _ = pair.SendAsync(1, 200, bytes: 100_000);

        await cluster.UntilAsync(() => pair.Seen.Contains("200"), Seconds(1.2));
        Assert.That(pair.Seen, Is.EqualTo(Numbers(1, 200)));
    });

    [Test]
    public Task Window_should_open_again_when_the_way_has_become_longer() => TestCluster.RunAsync(1, static async cluster =>
    {
        Pair pair = await Pair.OpenAsync(cluster);
        cluster.Latency = Seconds(0.1);

        _ = pair.SendAsync(1, 200, bytes: 100_000);

        await cluster.UntilAsync(() => pair.Seen.Contains("200"), Seconds(12));
    });

    [Test]
    public Task Message_should_not_wait_for_the_answer_to_an_earlier_one() => TestCluster.RunAsync(1, static async cluster =>
    {
        cluster.Latency = Seconds(0.015);
        Pair pair = await Pair.OpenAsync(cluster);

        await pair.SendAsync(1, 3, bytes: 100, pause: Seconds(0.001));

        await cluster.UntilAsync(() => pair.Seen.Contains("3"), Seconds(0.02));
    });

    [Test]
    public Task Batches_behind_a_lost_one_should_arrive_once_and_in_order() =>
        TestCluster.RunManyAsync([1, 2, 3, 4, 5, 6, 7, 8], static async cluster =>
        {
            cluster.Latency = Seconds(0.015);
            Pair pair = await Pair.OpenAsync(cluster);
            cluster.Loss = 0.05;

            await pair.SendAsync(1, 200, bytes: 30_000, pause: Seconds(0.002));

            await cluster.UntilAsync(() => pair.Seen.Contains("200"));
            Assert.That(pair.Seen, Is.EqualTo(Numbers(1, 200)));
        });

    [Test]
    public Task Link_that_slows_down_under_a_full_window_should_lose_and_repeat_nothing(
        [Values(0.001, 0.015)] double latency) =>
        TestCluster.RunAsync(1, latency, static async (cluster, latency) =>
        {
            cluster.Latency = Seconds(latency);
            Pair pair = await Pair.OpenAsync(cluster);
            _ = pair.SendAsync(1, 200, bytes: 100_000);
            await cluster.UntilAsync(() => pair.Seen.Contains("50"));

            pair.Sender.UploadLimit = 200_000;

            await cluster.UntilAsync(() => pair.Seen.Contains("200"), Seconds(100));
            Assert.That(pair.Seen, Is.EqualTo(Numbers(1, 200)));
            Assert.That(pair.Sender.BytesSent, Is.LessThan(1.02 * 200 * 100_000));
        });

    [Test]
    public Task Overflow_behind_batches_under_way_should_drop_only_expendable_messages() =>
        TestCluster.RunManyAsync([1, 2, 3], static async cluster =>
        {
            cluster.Latency = Seconds(0.05);
            Pair pair = await Pair.OpenAsync(cluster, lagLimit: Seconds(0.01));

            for (int number = 1; number <= 200; number++)
            {
                await pair.Channel.SendExpendableAsync(pair.Channel.Members[0], new byte[200_000]);
                await pair.SendAsync(number, number, bytes: 10_000, pause: Seconds(0.005));
            }

            await cluster.UntilAsync(() => pair.Seen.Contains("200") && pair.Seen.Contains("gap"));
            Assert.That(pair.Seen.Where(one => one is not ("0" or "gap")), Is.EqualTo(Numbers(1, 200)));
        });

    private static IEnumerable<string> Numbers(int first, int last) =>
        Enumerable.Range(first, last - first + 1).Select(static number => $"{number}");

    /// <summary>Two hosts with a channel, and what the second has received.</summary>
    private sealed class Pair(TestCluster cluster, TestHost sender, TestHost receiver) : IChannelReceiver
    {
        public TestHost Sender => sender;

        public TestHost Receiver => receiver;

        public INodeChannel Channel { get; private set; } = null!;

        public List<string> Seen { get; } = [];

        /// <summary>Gets the size of the last message with each number.</summary>
        public int[] Sizes { get; } = new int[256];

        public static async Task<Pair> OpenAsync(TestCluster cluster, TimeSpan? lagLimit = null)
        {
            TestHost[] hosts = await cluster.StartManyAsync(2);
            Pair pair = new(cluster, hosts[0], hosts[1]);
            await hosts[1].Node.OpenChannelAsync("numbers", pair);
            pair.Channel = await hosts[0].Node.OpenChannelAsync(
                "numbers", new Pair(cluster, hosts[1], hosts[0]), new NodeChannelOptions { LagLimit = lagLimit });
            return pair;
        }

        public static byte[] Message(int number, int bytes) => [(byte)number, .. new byte[bytes - 1]];

        public async Task SendAsync(int first, int last, int bytes, TimeSpan pause = default)
        {
            for (int number = first; number <= last; number++)
            {
                Assert.That(await Channel.SendAsync(Channel.Recipients[0], Message(number, bytes)));
                await cluster.DelayAsync(pause);
            }
        }

        public string[] TakeSeen()
        {
            string[] seen = [.. Seen];
            Seen.Clear();
            return seen;
        }

        public void OnMessage(Member sender, ReadOnlyMemory<byte> message)
        {
            Seen.Add($"{message.Span[0]}");
            Sizes[message.Span[0]] = message.Length;
        }

        public void OnGap(Member sender) => Seen.Add("gap");

        public void OnMemberLost(Member member) => Seen.Add("lost");
    }
}
