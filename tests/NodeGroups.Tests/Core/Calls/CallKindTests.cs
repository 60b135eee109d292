using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;

namespace NodeGroups.Tests;

internal enum CallKind
{
    Address,
    Member,
    MemberOfGroup,
    Any,
    First,
    All,
    Quorum,
    Each,
    Callback,
}

/// <summary>What the manual promises of every call, for each way to make one.</summary>
[TestFixtureSource(nameof(s_kinds))]
internal sealed class CallKindTests(CallKind kind)
{
    private static readonly CallKind[] s_kinds = Enum.GetValues<CallKind>();
    private static readonly CallOptions s_patient = new() { Timeout = TimeSpan.FromHours(1) };

    private MemoryCluster _cluster = null!;
    private Node _caller = null!;
    private Node _server = null!;
    private RemoteCallback<int, int> _callback = null!;
    private TaskCompletionSource<CancellationToken> _started = null!;
    private TaskCompletionSource _cancelled = null!;

    /// <summary>Replaces the handler's wait for its token.</summary>
    private Func<int>? _answer;

    [SetUp]
    public void Create()
    {
        _answer = null;
        _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _cluster = new MemoryCluster();
    }

    [TearDown]
    public async Task EndAsync()
    {
        // An orderly departure would wait for a clock that stands still.
        _caller.Abort();
        _server.Abort();
        await _cluster.DisposeAsync();
    }

    /// <summary>Each node has a clock of its own, so each must know the deadline.</summary>
    [TestCase(null)]
    [TestCase(2)]
    [TestCase(8)]
    public async Task Deadline_should_cancel_the_handler_and_end_the_call(int? seconds)
    {
        FakeTimeProvider callerTime = new();
        FakeTimeProvider serverTime = new();
        await StartAsync(callerTime, serverTime);
        TimeSpan timeout = TimeSpan.FromSeconds(seconds ?? 5);
        TimeSpan margin = TimeSpan.FromMilliseconds(100);
        Task<CallError?> call = CallAsync(seconds is null ? null : new() { Timeout = timeout }, _cluster.Token);
        CancellationToken handlerToken = await _started.Task.WaitAsync(_cluster.Token);

        await AdvanceAsync(serverTime, timeout - margin);
        await AdvanceAsync(callerTime, timeout - margin);
        Assert.That((call.IsCompleted, handlerToken.IsCancellationRequested), Is.EqualTo((false, false)));

        await AdvanceAsync(serverTime, 2 * margin);
        await _cancelled.Task.WaitAsync(_cluster.Token);
        await AdvanceAsync(callerTime, 2 * margin);
        Assert.That((await call)?.Status, Is.EqualTo(ReplyStatus.TimedOut));
    }

    [Test]
    public async Task Cancellation_should_throw_and_cancel_the_handler()
    {
        await StartAsync();
        using CancellationTokenSource cancel = new();
        Task<CallError?> call = CallAsync(s_patient, cancel.Token);
        await _started.Task.WaitAsync(_cluster.Token);
        await cancel.CancelAsync();
        await _cancelled.Task.WaitAsync(_cluster.Token);

        await Assert.ThatAsync(() => call, Throws.InstanceOf<OperationCanceledException>());
    }

    [Test]
    public async Task Loss_of_the_member_should_end_the_call_as_unreachable()
    {
        await StartAsync();
        Task<CallError?> call = CallAsync(s_patient, _cluster.Token);
        await _started.Task.WaitAsync(_cluster.Token);
        _server.Abort();

        Assert.That((await call)?.Status, Is.EqualTo(ReplyStatus.Unreachable));
    }

    [Test]
    public async Task Exception_should_arrive_as_printable_type_and_message()
    {
        await StartAsync();
        _answer = () => throw new InvalidOperationException("no\u001b[2J\r\nstock\u009b\tin Köln");

        Assert.That(await CallAsync(s_patient, _cluster.Token), Is.EqualTo(new CallError(
            ReplyStatus.Faulted,
            CallResult.HandlerFailed,
            "InvalidOperationException: no\ufffd[2J\ufffd\ufffdstock\ufffd in Köln")));
    }

    [Test]
    public async Task Call_that_cannot_be_made_should_throw_and_not_run_the_handler()
    {
        await StartAsync();
        _answer = () => 1;
        await Assert.ThatAsync(
            () => CallAsync(s_patient, new CancellationToken(canceled: true)),
            Throws.InstanceOf<OperationCanceledException>());
        foreach (TimeSpan timeout in new[] { TimeSpan.Zero, Timeout.InfiniteTimeSpan, TimeSpan.FromHours(25) })
        {
            await Assert.ThatAsync(
                () => CallAsync(new CallOptions { Timeout = timeout }, _cluster.Token),
                Throws.InstanceOf<ArgumentOutOfRangeException>());
        }

        await _caller.DisposeAsync();
        await Assert.ThatAsync(
            () => CallAsync(s_patient, _cluster.Token), Throws.InstanceOf<ObjectDisposedException>());
        Assert.That(_started.Task.IsCompleted, Is.False);
    }

    private static async Task<CallError?> ErrorOfAsync(ValueTask<int> call)
    {
        try
        {
            await call;
            return null;
        }
        catch (CallFailedException exception)
        {
            Assert.That(exception.Message, Does.Contain(exception.Error.Message));
            return exception.Error;
        }
    }

    private static void UseClock(NodeOptions options, FakeTimeProvider? time)
    {
        if (time is not null)
        {
            // No probe may fail because the clock jumps.
            options.TimeProvider = time;
            options.Membership = options.Membership with
            {
                ProbeInterval = TimeSpan.FromSeconds(60),
                ProbeTimeout = TimeSpan.FromSeconds(20),
            };
        }
    }

    private async Task StartAsync(FakeTimeProvider? callerTime = null, FakeTimeProvider? serverTime = null)
    {
        _caller = await _cluster.StartAsync("caller", options => UseClock(options, callerTime));
        _server = await _cluster.StartAsync("server", options => UseClock(options, serverTime));
        await _caller.All.WaitForMembersAsync(2, _cluster.Token);
        _server.Handle(Methods.Echo, ServeAsync);
        _server.Handle(Methods.EchoFlag, (flag, _, _) => ValueTask.FromResult(flag));
        _callback = _server.CreateCallback<int, int>(ServeAsync);
        _server.Groups.Put("servers", [_server.Address]);
        await _caller.Groups.Put("servers", [_server.Address]).WaitForMembersAsync(1, _cluster.Token);
    }

    /// <summary>Advances a clock, and lets both nodes notice by a call between them.</summary>
    private async Task AdvanceAsync(FakeTimeProvider time, TimeSpan span)
    {
        time.Advance(span);
        await _caller.CallAsync(_server.Address, Methods.EchoFlag, true, s_patient, _cluster.Token);
    }

    private async ValueTask<int> ServeAsync(int value, CallContext call, CancellationToken token)
    {
        _started.SetResult(token);
        if (_answer is not null)
        {
            return _answer();
        }

        await Task.Delay(Timeout.Infinite, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _cancelled.SetResult();
        token.ThrowIfCancellationRequested();
        return value;
    }

    /// <summary>Calls the server in the fixture's way, and returns the error.</summary>
    private async Task<CallError?> CallAsync(CallOptions? options, CancellationToken token)
    {
        RpcMethod<int, int> echo = Methods.Echo;
        CallOptions quorum = (options ?? CallOptions.Default) with { Quorum = 1 };
        IGroup group = _caller.Groups.Find("servers")!;
        Member member = group.View.Members.Single();
        return kind switch
        {
            CallKind.Address => await ErrorOfAsync(_caller.CallAsync(member.Address, echo, 1, options, token)),
            CallKind.Member => await ErrorOfAsync(_caller.CallAsync(member, echo, 1, options, token)),
            CallKind.MemberOfGroup => await ErrorOfAsync(group.CallAsync(member, echo, 1, options, token)),
            CallKind.Any => await ErrorOfAsync(group.CallAnyAsync(echo, 1, options, token)),
            CallKind.First => await ErrorOfAsync(group.CallFirstAsync(echo, 1, options, token)),
            CallKind.All => (await group.CallAllAsync(echo, 1, options, token)).Single().Error,
            CallKind.Quorum => (await group.CallAllAsync(echo, 1, quorum, token)).Single().Error,
            CallKind.Each => (await group.CallEachAsync(echo, 1, options, token).SingleAsync(CancellationToken.None)).Error,
            _ => await ErrorOfAsync(_caller.InvokeAsync(_callback, 1, options, token)),
        };
    }
}
