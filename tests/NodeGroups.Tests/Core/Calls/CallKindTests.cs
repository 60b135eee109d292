using System.Text.Json;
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
        Assert.That(await call, Is.EqualTo(new CallError(
            ReplyStatus.TimedOut,
            CallResult.TimedOut,
            $"No reply to '{NameOf(Methods.Echo)}' arrived within {seconds ?? 5} s. "
            + "To wait longer, raise CallOptions.Timeout.")));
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
    public async Task Unreadable_result_should_name_the_method_and_carry_the_exception()
    {
        await StartAsync();
        _answer = () => 1;
        RpcMethod<int, Uri> method = RpcMethod.Create<int, Uri>(Methods.Echo.Name);
        RemoteCallback<int, Uri> callback =
            JsonSerializer.Deserialize<RemoteCallback<int, Uri>>(JsonSerializer.Serialize(_callback))!;

        CallFailedException? failure = await FindFailureAsync(method, callback, s_patient, _cluster.Token);

        Assert.That(failure?.Error.Reason, Is.EqualTo(CallResult.Replied));
        Assert.That(
            failure!.Error.Message,
            Does.StartWith($"The result of '{NameOf(method)}' could not be read as Uri: JsonException: The JSON value"));
        Assert.That(failure.InnerException, Is.TypeOf<JsonException>().With.Property("StackTrace").Not.Empty);
    }

    [TestCase("search.map", CallResult.UnknownService)]
    [TestCase("map", CallResult.UnknownMethod)]
    public async Task Missing_handler_should_name_the_method(string name, CallResult reason)
    {
        await StartAsync();
        _server.Callbacks.Revoke(_callback.Token);

        CallFailedException? failure =
            await FindFailureAsync(RpcMethod.Create<int, int>(name), _callback, s_patient, _cluster.Token);

        if (kind == CallKind.Callback)
        {
            Assert.That(failure?.Error.Reason, Is.EqualTo(CallResult.CallbackRevoked));
        }
        else
        {
            Assert.That(
                failure?.Error,
                Is.EqualTo(new CallError(ReplyStatus.Faulted, reason, $"The node has no handler for '{name}'.")));
        }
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

    private async Task<CallError?> CallAsync(CallOptions? options, CancellationToken token) =>
        (await FindFailureAsync(Methods.Echo, _callback, options, token))?.Error;

    /// <summary>Calls the server, and returns the exception that using the result throws.</summary>
    private async Task<CallFailedException?> FindFailureAsync<TReply>(
        RpcMethod<int, TReply> method, RemoteCallback<int, TReply> callback, CallOptions? options, CancellationToken token)
    {
        try
        {
            await CallAsync(method, callback, options, token);
            return null;
        }
        catch (CallFailedException exception)
        {
            Assert.That(exception.Message, Does.StartWith($"The call to '{NameOf(method)}' on "));
            Assert.That(exception.Message, Does.Contain(exception.Error.Message));
            return exception;
        }
    }

    private string NameOf<TReply>(RpcMethod<int, TReply> method) =>
        kind == CallKind.Callback ? ReservedNames.InvokeCallback : method.Name;

    /// <summary>Calls the server in the fixture's way.</summary>
    private async Task<TReply> CallAsync<TReply>(
        RpcMethod<int, TReply> method, RemoteCallback<int, TReply> callback, CallOptions? options, CancellationToken token)
    {
        CallOptions quorum = (options ?? CallOptions.Default) with { Quorum = 1 };
        IGroup group = _caller.Groups.Find("servers")!;
        Member member = group.View.Members.Single();
        return kind switch
        {
            CallKind.Address => await _caller.CallAsync(member.Address, method, 1, options, token),
            CallKind.Member => await _caller.CallAsync(member, method, 1, options, token),
            CallKind.MemberOfGroup => await group.CallAsync(member, method, 1, options, token),
            CallKind.Any => await group.CallAnyAsync(method, 1, options, token),
            CallKind.First => await group.CallFirstAsync(method, 1, options, token),
            CallKind.All => (await group.CallAllAsync(method, 1, options, token)).Single().Value,
            CallKind.Quorum => (await group.CallAllAsync(method, 1, quorum, token)).Single().Value,
            CallKind.Each => (await group.CallEachAsync(method, 1, options, token).SingleAsync(CancellationToken.None)).Value,
            _ => await _caller.InvokeAsync(callback, 1, options, token),
        };
    }
}
