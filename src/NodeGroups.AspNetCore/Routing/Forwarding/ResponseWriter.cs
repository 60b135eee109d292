using System.IO.Pipelines;

namespace NodeGroups.Routing;

/// <summary>The <c>BodyWriter</c> of a forwarded request. Unlike the framework's writer for a stream, it also starts
/// the response at a flush without data, as Kestrel does.</summary>
internal sealed class ResponseWriter(IncomingResponse response) : PipeWriter
{
    private PipeWriter _inner = CreateBuffer(response);
    private TaskCompletionSource _cancellation = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Sends the data of a cancelled flush, which Kestrel still delivers, too.</summary>
    private Task _cancelledFlush = Task.CompletedTask;

    public override bool CanGetUnflushedBytes => true;

    public override long UnflushedBytes => _inner.UnflushedBytes;

    public override Memory<byte> GetMemory(int sizeHint = 0) => _inner.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => _inner.GetSpan(sizeHint);

    public override void Advance(int bytes)
    {
        response.OnAdvancing(bytes);
        _inner.Advance(bytes);
    }

    public override void CancelPendingFlush() => Volatile.Read(ref _cancellation).TrySetResult();

    /// <remarks>The response waits for the completion when the request ends.</remarks>
    public override void Complete(Exception? exception = null) => _ = CompleteAsync(exception).AsTask();

    public override ValueTask CompleteAsync(Exception? exception = null)
    {
        if (exception is not null)
        {
            response.Fail(exception);
        }

        return new ValueTask(response.CompleteAsync());
    }

    /// <summary>Sends the unflushed data.</summary>
    public async Task SendAsync(CancellationToken cancellationToken)
    {
        PipeWriter buffer = _inner;
        await _cancelledFlush.WaitAsync(cancellationToken).ConfigureAwait(false);
        await buffer.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends the unflushed data, and frees the buffers.</summary>
    public async ValueTask EndAsync()
    {
        await _cancelledFlush.ConfigureAwait(false);
        await _inner.CompleteAsync().ConfigureAwait(false);
    }

    public override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        // A cancelled flush must not return before the response has started.
        await response.StartAsync(FrameKind.Head).ConfigureAwait(false);
        if (UnflushedBytes == 0)
        {
            await response.SendAsync(default, cancellationToken).ConfigureAwait(false);
        }

        Task sending = SendAsync(cancellationToken);
        if (sending.IsCompleted || await Task.WhenAny(sending, _cancellation.Task).ConfigureAwait(false) == sending)
        {
            await sending.ConfigureAwait(false);
        }
        else
        {
            (_cancelledFlush, _inner) = (sending, CreateBuffer(response));
        }

        bool isCancelled = _cancellation.Task.IsCompleted;
        if (isCancelled)
        {
            Volatile.Write(
                ref _cancellation, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        return new FlushResult(isCancelled, isCompleted: response.IsAborted);
    }

    private static PipeWriter CreateBuffer(IncomingResponse response) =>
        Create(new Output(response), new StreamPipeWriterOptions(minimumBufferSize: HopStream.FrameBytes));

    private sealed class Output(IncomingResponse response) : AsyncStream
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            response.SendAsync(buffer, cancellationToken);
    }
}
