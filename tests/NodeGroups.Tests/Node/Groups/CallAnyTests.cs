using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Values;

namespace NodeGroups.Tests;

internal sealed class CallAnyTests
{
    private static readonly GroupName s_group = "orders";

    [Test]
    public async Task Member_that_joins_while_others_fail_should_be_called()
    {
        GroupState group = new(s_group, new GroupOptions());
        Member old = CreateMember(1);
        Member young = CreateMember(2);
        group.Publish(new GroupView(s_group, 1, [old]), [], known: true);
        PendingCalls calls = new(ProcessPlatform.Instance, StrictGuard.Create(), static () => { });
        List<NodeId> called = [];
        AnsweringLoop loop = new(call =>
        {
            called.Add(call.Target.Id);
            group.Publish(new GroupView(s_group, 2, [young]), [], known: true);
            calls.End(call.Token, call.Target.Id == old.Id
                ? new RawReply(CallResult.Unreachable, "It has left.", default) { IsUndelivered = true }
                : new RawReply(CallResult.Replied, string.Empty, "7"u8.ToArray()));
        });
        GroupCall target = new(new Caller(loop, calls), group);

        int value = await target.AnyAsync(Methods.Echo, 7, CallOptions.Default, default, CancellationToken.None);

        Assert.That(value, Is.EqualTo(7));
        Assert.That(called, Is.EqualTo(new[] { old.Id, young.Id }));
    }

    [TestCase(CallResult.Unreachable, 1)]
    [TestCase(CallResult.UnknownMethod, 2)]
    [TestCase(CallResult.UnknownService, 2)]
    [TestCase(CallResult.UnknownGroup, 2)]
    [TestCase(CallResult.Busy, 2)]
    [TestCase(CallResult.Stopping, 2)]
    [TestCase(CallResult.Refused, 2)]
    [TestCase(CallResult.TimedOut, 1)]
    [TestCase(CallResult.HandlerFailed, 1)]
    [TestCase(CallResult.BadArgument, 1)]
    [TestCase(CallResult.Replied, 1)]
    public void Another_member_should_be_tried_only_if_one_cannot_serve_the_call(CallResult result, int expected)
    {
        PendingCalls calls = new(ProcessPlatform.Instance, StrictGuard.Create(), static () => { });
        int attempts = 0;
        AnsweringLoop loop = new(call =>
        {
            attempts++;
            calls.End(call.Token, new RawReply(result, string.Empty, "\"no number\""u8.ToArray()));
        });

        CallError error = FailureOf(new GroupCall(new Caller(loop, calls), CreateGroup(2)));

        Assert.That((error.Reason, attempts), Is.EqualTo((result, expected)));
    }

    [TestCase(CallResult.Unreachable, 2)]
    [TestCase(CallResult.TimedOut, 1)]
    [TestCase(CallResult.HandlerFailed, 1)]
    public void Idempotent_call_should_be_repeated_only_if_its_member_is_lost(CallResult result, int expected)
    {
        PendingCalls calls = new(ProcessPlatform.Instance, StrictGuard.Create(), static () => { });
        int attempts = 0;
        AnsweringLoop loop = new(call =>
        {
            attempts++;
            calls.End(call.Token, new RawReply(result, string.Empty, default));
        });

        FailureOf(new GroupCall(new Caller(loop, calls), CreateGroup(2)), new CallOptions { IsIdempotent = true });

        Assert.That(attempts, Is.EqualTo(expected));
    }

    [TestCase(false, 1)]
    [TestCase(true, 2)]
    public void Selection_of_a_fake_group_should_repeat_only_an_idempotent_call(bool isIdempotent, int expected)
    {
        IGroup group = DispatchProxy.Create<IGroup, UnreachableGroup>();
        CallOptions options = new() { IsIdempotent = isIdempotent };

        Assert.ThrowsAsync<CallFailedException>(async () =>
            await group.Where("role", "worker").CallAnyAsync(Methods.Echo, 7, options));

        Assert.That(((UnreachableGroup)group).Calls, Is.EqualTo(expected));
    }

    [Test]
    public void Failure_should_be_that_of_the_member_with_the_handler([Range(1, 3)] int place)
    {
        PendingCalls calls = new(ProcessPlatform.Instance, StrictGuard.Create(), static () => { });
        int attempts = 0;
        AnsweringLoop loop = new(call => calls.End(
            call.Token, new RawReply(++attempts == place ? CallResult.Busy : CallResult.UnknownMethod, string.Empty, default)));

        CallError error = FailureOf(new GroupCall(new Caller(loop, calls), CreateGroup(3)));

        Assert.That(error.Reason, Is.EqualTo(CallResult.Busy));
    }

    [Test]
    public void All_attempts_should_share_one_deadline()
    {
        PendingCalls calls = new(ProcessPlatform.Instance, StrictGuard.Create(), static () => { });
        List<double> seconds = [];
        AnsweringLoop? loop = null;
        loop = new AnsweringLoop(call =>
        {
            seconds.Add(call.Timeout.TotalSeconds);
            loop!.Now += TimeSpan.FromSeconds(2);
            calls.End(call.Token, new RawReply(CallResult.Busy, string.Empty, default));
        });

        FailureOf(new GroupCall(new Caller(loop, calls), CreateGroup(5)));

        Assert.That(seconds, Is.EqualTo(new[] { 5, 3, 1 }));
    }

    private static CallError FailureOf(GroupCall target, CallOptions? options = null) =>
        Assert.ThrowsAsync<CallFailedException>(async () =>
            await target.AnyAsync(Methods.Echo, 7, options ?? CallOptions.Default, default, default))!.Error;

    private static GroupState CreateGroup(int count)
    {
        GroupState group = new(s_group, new GroupOptions());
        Member[] members = [.. Enumerable.Range(1, count).Select(id => CreateMember((ulong)id))];
        group.Publish(new GroupView(s_group, 1, [.. members]), [], known: true);
        return group;
    }

    private static Member CreateMember(ulong id) => new(
        new NodeId(0, id), $"node{id}", new NodeAddress("10.0.0.1", (int)id), MemberStatus.Alive, 0, [s_group]);

    /// <summary>An application's fake of a group with two workers, whose calls all fail.</summary>
    [SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it.")]
    internal class UnreachableGroup : DispatchProxy
    {
        public int Calls { get; private set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            if (targetMethod!.ReturnType == typeof(GroupView))
            {
                Dictionary<string, string> tags = new() { ["role"] = "worker" };
                return new GroupView(s_group, 1, [CreateMember(1).With(tags), CreateMember(2).With(tags)]);
            }

            if (targetMethod.ReturnType == typeof(GroupName))
            {
                return s_group;
            }

            Calls++;
            CallError error = new(ReplyStatus.Unreachable, CallResult.Unreachable, "Lost.");
            throw new CallFailedException(error, default, default);
        }
    }

    /// <summary>A loop that hands calls to a function instead of sending them.</summary>
    private sealed class AnsweringLoop(Action<CallWaiter> answer) : INodeLoop
    {
        public MonotonicTime Now { get; set; }

        public MonotonicTime BatchStarted => default;

        public Platform Platform => ProcessPlatform.Instance;

        public SharedRandom Random { get; } = new(1);

        public CancellationToken Stopped => CancellationToken.None;

        public KeyValuePair<string, object?> MetricTag => default;

        public int PayloadLimit => 1000;

        public bool IsSlow(NodeId member) => false;

        public bool IsCongested(NodeAddress target) => false;

        public ValueTask ThrottleAsync(NodeAddress target, CancellationToken cancellationToken) => default;

        public void Post(NodeCommand command, ReadScheduling time = ReadScheduling.Now)
        {
        }

        public void Post(ILoopInput input, ReadScheduling time)
        {
        }

        public ValueTask PostAsync(ILoopInput input, ReadScheduling time, CancellationToken cancellationToken)
        {
            answer((CallWaiter)input);
            return ValueTask.CompletedTask;
        }

        public void Flush()
        {
        }
    }
}
