using System.Threading.Tasks.Sources;

namespace NodeGroups.Runtime;

/// <summary>A call whose caller awaits the bytes of the reply, once, without another object.</summary>
internal sealed class ReplyWaiter : CallWaiter, IValueTaskSource<RawReply>
{
    private ManualResetValueTaskSourceCore<Nothing> _outcome;

    /// <summary>Waits for the end. From now on, the token cancels the call.</summary>
    public ValueTask<RawReply> WaitAsync()
    {
        CancelWithToken();
        return new ValueTask<RawReply>(this, _outcome.Version);
    }

    public override void End()
    {
        EndWithin();
        _outcome.SetResult(default);
    }

    /// <inheritdoc cref="CallWaiter.ReadReply"/>
    public RawReply GetResult(short token)
    {
        _outcome.GetResult(token);
        return ReadReply();
    }

    public ValueTaskSourceStatus GetStatus(short token) => _outcome.GetStatus(token);

    public void OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _outcome.OnCompleted(continuation, state, token, flags);
}
