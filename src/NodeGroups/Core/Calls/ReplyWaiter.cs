using System.Threading.Tasks.Sources;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>An outgoing call whose raw reply is awaited once. It is its own value task source, which saves an
/// allocation.</summary>
internal sealed class ReplyWaiter : CallWaiter, IValueTaskSource<RawReply>
{
    [ThreadStatic]
    private static ReplyWaiter? t_free;

    private ManualResetValueTaskSourceCore<Nothing> _outcome;

    /// <summary>Returns the free object of this thread, or a new one, for a call with failover. Do not use it after
    /// the await, because another call may then have taken it.</summary>
    public static ReplyWaiter TakeForFailover()
    {
        ReplyWaiter waiter = t_free ?? new ReplyWaiter { HasFailover = true };
        t_free = null;
        return waiter;
    }

    /// <summary>Registers the cancellation token, and waits for the call to end.</summary>
    public ValueTask<RawReply> WaitAsync()
    {
        CancelWithToken();
        return new ValueTask<RawReply>(this, _outcome.Version);
    }

    public override void End()
    {
        NotifyCallingHandler();
        _outcome.SetResult(default);
    }

    /// <inheritdoc cref="CallWaiter.ReadReply"/>
    public RawReply GetResult(short token)
    {
        _outcome.GetResult(token);
        RawReply reply = ReadReply();
        if (HasFailover && TryReset())
        {
            _outcome.Reset();
            t_free = this;
        }

        return reply;
    }

    public ValueTaskSourceStatus GetStatus(short token) => _outcome.GetStatus(token);

    public void OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _outcome.OnCompleted(continuation, state, token, flags);
}
