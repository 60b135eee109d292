using NodeGroups.Protocol;
using NodeGroups.Runtime;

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
        PendingCalls calls = new(static () => { });
        List<NodeId> called = [];
        AnsweringLoop loop = new(call =>
        {
            called.Add(call.Target.Id);
            group.Publish(new GroupView(s_group, 2, [young]), [], known: true);
            calls.End(call.Token, call.Target.Id == old.Id
                ? new RawReply(CallResult.Unreachable, "It has left.", default)
                : new RawReply(CallResult.Replied, string.Empty, "7"u8.ToArray()));
        });
        GroupCall target = new(new Caller(loop, calls), group);

        int value = await target.AnyAsync(Methods.Echo, 7, CallOptions.Default, CancellationToken.None);

        Assert.That(value, Is.EqualTo(7));
        Assert.That(called, Is.EqualTo(new[] { old.Id, young.Id }));
    }

    private static Member CreateMember(ulong id) => new(
        new NodeId(0, id), $"node{id}", new NodeAddress("10.0.0.1", (int)id), MemberStatus.Alive, 0, [s_group]);

    /// <summary>A loop that hands calls to a function instead of sending them.</summary>
    private sealed class AnsweringLoop(Action<CallWaiter> answer) : INodeLoop
    {
        public MonotonicTime Now => default;

        public MonotonicTime BatchStarted => default;

        public SharedRandom Random { get; } = new(1);

        public CancellationToken Stopped => CancellationToken.None;

        public KeyValuePair<string, object?> MetricTag => default;

        public int PayloadLimit => 1000;

        public bool IsCongested(NodeAddress target) => false;

        public ValueTask PaceAsync(NodeAddress target, CancellationToken cancellationToken) => default;

        public void Post(NodeCommand command, ReadTime time = ReadTime.Now)
        {
        }

        public void Post(ILoopInput input, ReadTime time)
        {
        }

        public ValueTask PostAsync(ILoopInput input, ReadTime time, CancellationToken cancellationToken)
        {
            answer((CallWaiter)input);
            return ValueTask.CompletedTask;
        }

        public void Flush()
        {
        }
    }
}
