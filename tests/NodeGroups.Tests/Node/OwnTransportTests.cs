using NodeGroups.Protocol;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests;

/// <summary>What a node does with the mistakes and delays of an application's transport.</summary>
internal sealed class OwnTransportTests
{
    private const int SendFailed = 1060;

    [Test]
    public async Task Failed_send_should_be_logged_and_explain_the_failed_join(
        [Values] bool isAsynchronous, [Values(typeof(IOException), typeof(TaskCanceledException))] Type type)
    {
        Exception failure = (Exception)Activator.CreateInstance(type, "The cable is missing.")!;
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        await cluster.StartAsync("seed");
        NodeOptions options = cluster.Options("joining");
        options.LoggerFactory = log;
        options.TransportFactory = new WrappingTransport(cluster.Network)
        {
            BeforeSending = () => isAsynchronous ? ValueTask.FromException(failure) : throw failure,
        };
        using CancellationTokenSource start = new();

        Task starting = Node.StartAsync(options, start.Token).AsTask();

        Assert.That((await log.FirstAsync(SendFailed)).Exception, Is.SameAs(failure));
        Assert.That((await log.FirstAsync(1013)).Message, Does.Contain(failure.Message));
        await start.CancelAsync();
        Assert.That(
            () => starting, Throws.InstanceOf<OperationCanceledException>().With.Message.Contains(failure.Message));
    }

    [Test]
    public async Task Send_that_fails_as_the_transport_is_disposed_should_not_be_logged()
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node seed = await cluster.StartAsync("seed");
        WrappingTransport wrapper = new(cluster.Network);
        Node node = await cluster.StartAsync(
            "node", options => (options.TransportFactory, options.LoggerFactory) = (wrapper, log));
        TaskCompletionSource room = new();
        TaskCompletionSource sending = new(TaskCreationOptions.RunContinuationsAsynchronously);
        wrapper.BeforeSending = () =>
        {
            sending.TrySetResult();
            return new ValueTask(room.Task);
        };
        Task calling = node.CallAsync(seed.Address, RpcMethod.Create<int, int>("any"), 1).AsTask();
        await sending.Task.WaitAsync(cluster.Token);
        node.Runtime.CatchUp();

        node.Abort();
        await node.Stopped;
        await calling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Run(() => room.SetException(new ObjectDisposedException("transport")));
        await node.FlushLogAsync();

        Assert.That(node.Measured.Drops().Single(drop => drop.Reason == "send-failed").Count, Is.Positive);
        Assert.That(log.Has(SendFailed), Is.False);
    }

    [Test]
    public async Task Frames_should_stay_whole_while_a_wrapper_delays_them()
    {
        RpcMethod<int, int> echo = RpcMethod.Create<int, int>("echo");
        await using MemoryCluster cluster = new();
        Node seed =
            await cluster.StartAsync("seed", options => options.Handle(echo, (n, _, _) => ValueTask.FromResult(n)));
        WrappingTransport wrapper = new(cluster.Network);
        Node node = await cluster.StartAsync("node", options => options.TransportFactory = wrapper);
        TaskCompletionSource delay = new();
        wrapper.BeforeSending = () => new ValueTask(delay.Task);

        Task<int>[] calls = [.. Enumerable.Range(0, 5).Select(n => node.CallAsync(seed.Address, echo, n).AsTask())];
        node.Runtime.CatchUp();
        delay.SetResult();

        Assert.That(await Task.WhenAll(calls), Is.EqualTo([0, 1, 2, 3, 4]));
    }

    [Test]
    public async Task Damaged_frame_should_be_blamed_on_the_own_transport([Values] bool isWrapperOfTcp)
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Action<NodeOptions> onTcp = static options =>
            (options.TransportFactory, options.Listen) = (TcpTransportFactory.Instance, NodeAddress.Loopback());
        int frames = 0;
        await cluster.StartAsync("seed", options =>
        {
            if (isWrapperOfTcp)
            {
                onTcp(options);
            }

            options.LoggerFactory = log;
            options.TransportFactory = new WrappingTransport(options.TransportFactory!)
            {
                Deliver = received => received.Signal == PeerSignal.None && frames++ == 0
                    ? [received with { Frame = received.Frame[4..] }, received]
                    : [received],
            };
        });

        await cluster.StartAsync("node", isWrapperOfTcp ? onTcp : null);

        Assert.That((await log.FirstAsync(1410)).Message, Does.Contain("; check your custom transport."));
    }

    [Test]
    public async Task Frames_without_a_sender_should_be_dropped_counted_and_logged()
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        int frames = 0;
        Node seed = await cluster.StartAsync("seed", options =>
        {
            options.LoggerFactory = log;
            options.TransportFactory = new WrappingTransport(cluster.Network)
            {
                Deliver = received => received.Signal == PeerSignal.None && frames++ == 0
                    ? [received with { From = new Peer(NodeId.None, received.From.Address) }, default, received]
                    : [received],
            };
        });

        await cluster.StartAsync("node");
        await seed.FlushLogAsync();

        Assert.That(seed.Measured.Drops(), Has.Member(("no-sender", 2L)).And.Member(("unreadable", 0L)));
        Assert.That(log.Has(1070), Is.True);
    }

    [TestCase(null, null, true)]
    [TestCase("node:0", null, true)]
    [TestCase("node:0", "node:0", true)]
    [TestCase(null, "node:7400", false)]
    [TestCase("node:7400", "node:0", false)]
    public async Task Address_without_a_port_should_be_reported(string? local, string? advertise, bool isReported)
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();

        Node node = await cluster.StartAsync("node", options =>
        {
            options.LoggerFactory = log;
            options.Advertise = advertise is null ? null : NodeAddress.Parse(advertise);
            options.TransportFactory = new WrappingTransport(cluster.Network)
            {
                ClaimedAddress = local is null ? NodeAddress.None : NodeAddress.Parse(local),
            };
        });
        await node.FlushLogAsync();

        Assert.That(log.Has(1071), Is.EqualTo(isReported));
    }

    [Test]
    public void Factory_that_returns_null_should_be_named()
    {
        NodeOptions options = new() { TransportFactory = new FaultyFactory(static () => null!) };

        Assert.That(
            async () => await Node.StartAsync(options),
            Throws.TypeOf<NodeOptionsException>().With.Message.Contains("FaultyFactory.OpenAsync returned null"));
    }

    [Test]
    public async Task Factory_that_fails_should_not_leave_its_port_open([Values] bool throws)
    {
        FaultyFactory factory = new(() => throws ? throw new IOException("No wrapper.") : null!);

        Assert.That(
            async () => await Node.StartAsync(new NodeOptions { TransportFactory = factory }), Throws.Exception);

        // The stream of an open transport would not end.
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(30));
        Assert.That(await factory.Tcp!.ReceiveAllAsync(safety.Token).ToListAsync(safety.Token), Is.Empty);
    }

    private sealed class FaultyFactory(Func<ITransport> wrap) : ITransportFactory
    {
        public ITransport? Tcp { get; private set; }

        public async ValueTask<ITransport> OpenAsync(TransportContext context, CancellationToken cancellationToken)
        {
            Tcp = await TcpTransportFactory.Instance.OpenAsync(context, cancellationToken);
            return wrap();
        }
    }
}
