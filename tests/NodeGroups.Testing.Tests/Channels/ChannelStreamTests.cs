using NodeGroups.Channels;

namespace NodeGroups.Testing.Tests;

/// <summary>The delay and the rate of a channel on a network with a round trip.</summary>
internal sealed class ChannelStreamTests
{
    private const int Mebibyte = 1 << 20;

    private static readonly RpcMethod<int, int> s_echo = RpcMethod.Create<int, int>("echo");

    [Test]
    public Task Message_in_a_steady_stream_should_take_one_trip() => TestCluster.RunAsync(1, static async cluster =>
    {
        cluster.Latency = TimeSpan.FromMilliseconds(0.75);
        Stream stream = await Stream.OpenAsync(cluster);

        for (int sent = 0; sent < 2000; sent++)
        {
            await stream.SendAsync(200);
            await cluster.DelayAsync(TimeSpan.FromMilliseconds(0.1));
        }

        await cluster.UntilAsync(() => stream.Delays.Count == 2000);
        Assert.That(stream.Delays.Average(delay => delay / cluster.Latency), Is.LessThan(1.15));
    });

    [Test]
    public Task Stream_should_fill_a_gigabit(
        [Values(2, 3.4)] double roundTrip, [Values(1000, 3 * Mebibyte)] int bytes) =>
        TestCluster.RunAsync(1, (roundTrip, bytes), static async (cluster, input) =>
        {
            const int BytesPerSecond = 125_000_000;
            cluster.Latency = TimeSpan.FromMilliseconds(input.roundTrip / 2);
            Stream stream = await Stream.OpenAsync(cluster);
            stream.Sender.UploadLimit = BytesPerSecond;
            int count = 30 * Mebibyte / input.bytes;
            TimeSpan start = cluster.Elapsed;

            _ = stream.FloodAsync(count, input.bytes);

            await cluster.UntilAsync(() => stream.Delays.Count == count);
            double share = count * input.bytes / (cluster.Elapsed - start).TotalSeconds / BytesPerSecond;
            Assert.That(share, Is.GreaterThan(0.8));
        });

    /// <remarks>Up to 100 Mbit/s, the limits are a millisecond above the waits in 0.1.3024.</remarks>
    [TestCase(10, 1.5, 105)]
    [TestCase(100, 0.2, 6)]
    [TestCase(100, 1.5, 11)]
    [TestCase(100, 3, 21.5)]
    [TestCase(1000, 1.5, 9)]
    public Task Call_should_wait_little_behind_a_full_channel(int megabits, double roundTrip, double milliseconds) =>
        TestCluster.RunAsync(1, (megabits, roundTrip, milliseconds), static async (cluster, input) =>
        {
            cluster.Latency = TimeSpan.FromMilliseconds(input.roundTrip / 2);
            Stream stream = await Stream.OpenAsync(cluster);
            stream.Sender.UploadLimit = input.megabits * 125_000;
            stream.Receiver.Node.Handle(s_echo, static (number, _, _) => ValueTask.FromResult(number));
            _ = stream.FloodAsync(int.MaxValue, 10_000);
            List<TimeSpan> calls = [];

            while (calls.Count < 200)
            {
                await cluster.DelayAsync(TimeSpan.FromMilliseconds(cluster.Random.Next(1, 8)));
                calls.Add(await cluster.MeasureAsync(
                    async () => await stream.Sender.Node.CallAsync(stream.Member, s_echo, 1)));
            }

            Assert.That(calls.Order().ElementAt(180).TotalMilliseconds, Is.LessThan(input.milliseconds));
        });

    private sealed class Stream(TestCluster cluster, TestHost sender, TestHost receiver) : IChannelReceiver
    {
        private INodeChannel _channel = null!;

        public TestHost Sender => sender;

        public TestHost Receiver => receiver;

        public Member Member => _channel.Members[0];

        public List<TimeSpan> Delays { get; } = [];

        public static async Task<Stream> OpenAsync(TestCluster cluster)
        {
            TestHost[] hosts = await cluster.StartManyAsync(2);
            Stream stream = new(cluster, hosts[0], hosts[1]);
            await hosts[1].Node.OpenChannelAsync("stream", stream);
            stream._channel = await hosts[0].Node.OpenChannelAsync("stream", stream);
            return stream;
        }

        public async Task SendAsync(int bytes)
        {
            byte[] message = new byte[bytes];
            BitConverter.TryWriteBytes(message, cluster.Elapsed.Ticks);
            await _channel.SendAsync(Member, message);
        }

        public async Task FloodAsync(int count, int bytes)
        {
            for (int sent = 0; sent < count && !_channel.IsClosed; sent++)
            {
                await SendAsync(bytes);
            }
        }

        public void OnMessage(Member from, ReadOnlyMemory<byte> message) =>
            Delays.Add(cluster.Elapsed - TimeSpan.FromTicks(BitConverter.ToInt64(message.Span)));

        public void OnGap(Member from) => Delays.Clear();

        public void OnMemberLost(Member member)
        {
        }
    }
}
