using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;

namespace NodeGroups.Transport;

/// <summary>Tests a node's certificate with an in-memory TLS handshake, in which the node is both client and
/// server.</summary>
/// <remarks>Each operating system has its own rules for key sizes, curves and hashes, which only a real handshake
/// reveals.</remarks>
internal static class SelfTestHandshake
{
    /// <summary>Each end continues on the thread of the other, so the handshake needs no free thread.</summary>
    private static readonly PipeOptions s_inline = new(
        readerScheduler: PipeScheduler.Inline,
        writerScheduler: PipeScheduler.Inline,
        pauseWriterThreshold: 0,
        useSynchronizationContext: false);

    /// <summary>Returns the system's reason why the handshake fails; null if it succeeds.</summary>
    public static string? FindProblem(Credentials credentials, DateTimeOffset now)
    {
        Pipe toServer = new(s_inline);
        Pipe toClient = new(s_inline);
        using SslStream server = new(new PipeEnd(toServer.Reader.AsStream(), toClient.Writer.AsStream()));
        using SslStream client = new(new PipeEnd(toClient.Reader.AsStream(), toServer.Writer.AsStream()));
        Task accepting = server.AuthenticateAsServerAsync(
            TlsStreams.CreateServerOptions(credentials, now, static (_, shown, _, _) => shown is not null));
        Task dialling = client.AuthenticateAsClientAsync(
            TlsStreams.CreateClientOptions(credentials, now, static (_, shown, _, _) => shown is not null));
        string?[] problems = Task.WhenAll(EndAsync(accepting, toClient.Writer), EndAsync(dialling, toServer.Writer))
            .GetAwaiter().GetResult();
        return problems[0] ?? problems[1];
    }

    private static async Task<string?> EndAsync(Task handshake, PipeWriter output)
    {
        try
        {
            await handshake.ConfigureAwait(false);
            return null;
        }
        catch (Exception exception) when (exception is AuthenticationException or IOException
            or CryptographicException or NotSupportedException)
        {
            return exception.GetBaseException().Message;
        }
        finally
        {
            // Close the pipe, so that the other end does not wait for a failed end.
            await output.CompleteAsync().ConfigureAwait(false);
        }
    }

    /// <summary>One end of a connection that is made of two pipes.</summary>
    private sealed class PipeEnd(Stream input, Stream output) : Stream
    {
        public override bool CanRead => true;

        public override bool CanWrite => true;

        public override bool CanSeek => false;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public override int Read(byte[] buffer, int offset, int count) => input.Read(buffer, offset, count);

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            input.ReadAsync(buffer, cancellationToken);

        public override void Write(byte[] buffer, int offset, int count) => output.Write(buffer, offset, count);

        public override ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            output.WriteAsync(buffer, cancellationToken);

        public override void Flush() => output.Flush();

        public override Task FlushAsync(CancellationToken cancellationToken) => output.FlushAsync(cancellationToken);

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }
}
