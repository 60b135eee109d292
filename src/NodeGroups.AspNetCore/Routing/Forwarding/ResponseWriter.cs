using System.IO.Pipelines;

namespace NodeGroups.Routing;

/// <summary>The <c>BodyWriter</c> of a forwarded request. Unlike the framework's writer for a stream, it also starts
/// the response at a flush without data, as Kestrel does.</summary>
internal sealed class ResponseWriter(IncomingResponse response) : PipeWriter
{
    private readonly PipeWriter _inner =
        Create(new Output(response), new StreamPipeWriterOptions(minimumBufferSize: HopStream.FrameBytes));

    public override bool CanGetUnflushedBytes => true;

    public override long UnflushedBytes => _inner.UnflushedBytes;

    public override Memory<byte> GetMemory(int sizeHint = 0) => _inner.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => _inner.GetSpan(sizeHint);

    public override void Advance(int bytes)
    {
        response.OnAdvancing(bytes);
        _inner.Advance(bytes);
    }

    public override void CancelPendingFlush() => _inner.CancelPendingFlush();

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

    /// <summary>Sends the unflushed data, and frees the buffers.</summary>
    public ValueTask EndAsync() => _inner.CompleteAsync();

    public override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        if (UnflushedBytes == 0)
        {
            await response.SendAsync(default, cancellationToken).ConfigureAwait(false);
        }

        FlushResult result = await _inner.FlushAsync(cancellationToken).ConfigureAwait(false);
        return new FlushResult(result.IsCanceled, isCompleted: response.IsAborted);
    }

    private sealed class Output(IncomingResponse response) : AsyncStream
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            response.SendAsync(buffer, cancellationToken);
    }
}
