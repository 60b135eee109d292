using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace NodeGroups.Routing;

/// <summary>The body of a forwarded request on its holder. As in Kestrel, <c>Body</c> and <c>BodyReader</c> are one
/// pipe, so what the reader has only examined can still be read from the stream.</summary>
/// <param name="source">The bytes from the entry.</param>
/// <param name="control">Says whether synchronous reads are allowed.</param>
internal sealed class IncomingBody(Stream source, IHttpBodyControlFeature control) : AsyncStream
{
    private PipeReader? _reader;

    public override bool CanWrite => false;

    protected override bool AllowsSynchronousIO => control.AllowSynchronousIO;

    public IRequestBodyPipeFeature CreatePipeFeature(HttpContext http) => new PipeFeature(this, http);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        (_reader?.AsStream(leaveOpen: true) ?? source).ReadAsync(buffer, cancellationToken);

    private PipeReader GetReader(HttpResponse response)
    {
        if (_reader is null)
        {
            _reader = PipeReader.Create(
                source, new StreamPipeReaderOptions(bufferSize: HopStream.FrameBytes, useZeroByteReads: true));
            response.OnCompleted(static reader => ((PipeReader)reader).CompleteAsync().AsTask(), _reader);
        }

        return _reader;
    }

    /// <summary>Leaves a body that middleware has replaced to the framework's own feature.</summary>
    private sealed class PipeFeature(IncomingBody body, HttpContext http) : IRequestBodyPipeFeature
    {
        private RequestBodyPipeFeature? _ofReplaced;

        public PipeReader Reader => http.Request.Body == body
            ? body.GetReader(http.Response)
            : (_ofReplaced ??= new RequestBodyPipeFeature(http)).Reader;
    }
}
