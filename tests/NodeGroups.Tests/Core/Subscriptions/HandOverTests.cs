namespace NodeGroups.Tests;

/// <summary>Which threads a single message or call takes between two nodes on TCP.</summary>
[NonParallelizable]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class HandOverTests : IAsyncDisposable
{
    private const int Round = 200;
    private const int Rounds = 20;

    /// <summary>What the timers and probes of both nodes add to each step.</summary>
    private const double OtherWork = 0.1;

    private static readonly Topic<int> s_news = Topic.Create<int>("test.news");
    private static readonly Topic<int> s_other = Topic.Create<int>("test.other");
    private static readonly RpcMethod<int, int> s_echo = RpcMethod.Create<int, int>("test.echo");
    private static readonly RpcMethod<int, int> s_block = RpcMethod.Create<int, int>("test.block");

    private readonly CancellationTokenSource _safety = new(TimeSpan.FromMinutes(2));
    private Node _sender = null!;
    private Node _receiver = null!;

    private CancellationToken Token => _safety.Token;

    [SetUp]
    public async Task StartAsync()
    {
        _sender = await Node.StartAsync(TolerantOptions.Local(), Token);
        NodeOptions options = TolerantOptions.Local();
        options.Seeds.Add(_sender.Address);
        _receiver = await Node.StartAsync(options, Token);
        _receiver.Handle(s_echo, static (number, _, _) => ValueTask.FromResult(number));
        await _sender.All.WaitForMembersAsync(2, Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _receiver.DisposeAsync();
        await _sender.DisposeAsync();
        _safety.Dispose();
    }

    [Test]
    public async Task Message_should_take_its_reader_at_most_two_work_items()
    {
        using SemaphoreSlim read = new(0);
        await using ISubscription<int> news = _receiver.All.Subscribe(s_news);
        _ = ReadOnPool(news, _ => read.Release());

        double items = await CountWorkItemsAsync(() =>
        {
            _sender.All.GossipAsync(s_news, 1, Token).AsTask().Wait(Token);
            read.Wait(Token);
        });

        Assert.That(items, Is.AtMost(2 + OtherWork));
    }

    [Test]
    public async Task Call_should_take_at_most_three_work_items()
    {
        double items = await CountWorkItemsAsync(() => _sender.CallAsync(_receiver.Address, s_echo, 1, null, Token).AsTask().Wait(Token));

        Assert.That(items, Is.LessThan(3));
    }

    [Test]
    public async Task Reader_and_handler_that_block_should_hold_up_nobody_else()
    {
        using SemaphoreSlim blocked = new(0);
        TaskCompletionSource end = new();
        await using ISubscription<int> news = _receiver.All.Subscribe(s_news);
        await using ISubscription<int> other = _receiver.All.Subscribe(s_other);
        _receiver.Handle(s_block, (number, _, _) => ValueTask.FromResult(Block(number)));
        _ = ReadOnPool(news, Block);
        _ = ReadOnPool(news, Block);
        try
        {
            for (int reader = 0; reader < 2; reader++)
            {
                await _sender.All.GossipAsync(s_news, reader, Token);
                await blocked.WaitAsync(Token);
            }

            CallOptions patient = new() { Timeout = TimeSpan.FromMinutes(2) };
            Task<int> call = _sender.CallAsync(_receiver.Address, s_block, 1, patient, Token).AsTask();
            await blocked.WaitAsync(Token);
            await _sender.All.GossipAsync(s_other, 7, Token);

            Assert.That((await other.FirstAsync(Token)).Value, Is.EqualTo(7));
            Assert.That(await _sender.CallAsync(_receiver.Address, s_echo, 8, null, Token), Is.EqualTo(8));
            end.SetResult();
            Assert.That(await call, Is.EqualTo(1));
        }
        finally
        {
            end.TrySetResult();
        }

        int Block(int number)
        {
            blocked.Release();
            end.Task.Wait(Token);
            return number;
        }
    }

    /// <summary>Not in the context of the test, to which each message would be posted.</summary>
    private Task ReadOnPool(ISubscription<int> subscription, Func<int, int> handle) => Task.Run(
        async () =>
        {
            await foreach (Rumor<int> rumor in subscription)
            {
                handle(rumor.Value);
            }
        },
        Token);

    /// <summary>Returns the work items of the pool for each step, in the round with the fewest: the count includes whatever
    /// else the process does. The steps run outside the pool.</summary>
    private Task<double> CountWorkItemsAsync(Action step) => Task.Factory.StartNew(
        () => Enumerable.Range(0, Rounds).Min(_ =>
        {
            long before = ThreadPool.CompletedWorkItemCount;
            for (int i = 0; i < Round; i++)
            {
                step();
            }

            return (ThreadPool.CompletedWorkItemCount - before) / (double)Round;
        }),
        Token,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);
}
