namespace NodeGroups.Transport;

/// <summary>A sender that waits for space in a full send queue, with its frame. The task completes when the frame is
/// queued or dropped.</summary>
internal sealed class SendWaiter(byte[] frame)
    : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
{
    public byte[] Frame { get; private set; } = frame;

    /// <exception cref="OperationCanceledException">The sender cancelled; the frame is not sent.</exception>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        using (cancellationToken.UnsafeRegister(static (state, token) => ((SendWaiter)state!).Cancel(token), this))
        {
            await Task.ConfigureAwait(false);
        }
    }

    private void Cancel(CancellationToken cancellationToken)
    {
        if (TrySetCanceled(cancellationToken))
        {
            Frame = [];
        }
    }
}
