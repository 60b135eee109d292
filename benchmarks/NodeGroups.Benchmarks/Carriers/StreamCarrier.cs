using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using NodeGroups.Transport;

namespace NodeGroups.Benchmarks.Carriers;

/// <summary>The floor: a bare TLS stream from the sender to each receiver, without membership, confirmations or
/// repair.</summary>
/// <param name="listener">The sender's port; null for a receiver.</param>
/// <param name="setup">The sender's address and certificate.</param>
internal sealed class StreamCarrier(TcpListener? listener, ParticipantSetup setup) : ICarrier
{
    private const int LengthBytes = sizeof(int);

    private readonly List<Outlet> _outlets = [];

    public string? Address => listener?.LocalEndpoint.ToString() ?? setup.Contact;

    /// <summary>Creates the sender if there is no contact yet, and else a receiver.</summary>
    public static StreamCarrier For(ParticipantSetup setup)
    {
        TcpListener? listener = setup.Contact is null ? new TcpListener(IPAddress.Loopback, 0) : null;
        listener?.Start();
        return new StreamCarrier(listener, setup);
    }

    public async Task OpenAsync(int participants, Action<ReadOnlyMemory<byte>>? receive)
    {
        if (receive is not null)
        {
            _ = ReadAsync(await ConnectAsync(), receive);
            return;
        }

        X509Certificate2 certificate =
            CertificateFiles.MakeUsable(X509Certificate2.CreateFromPemFile(setup.Credential, setup.KeyFile));
        while (_outlets.Count < participants - 1)
        {
            SslStream stream = Wrap(await listener!.AcceptSocketAsync());
            await stream.AuthenticateAsServerAsync(certificate);
            _outlets.Add(new Outlet(stream));
        }
    }

    public ValueTask SendAsync(byte[] message)
    {
        foreach (Outlet outlet in _outlets)
        {
            outlet.Send(message);
        }

        return ValueTask.CompletedTask;
    }

    private static SslStream Wrap(Socket socket)
    {
        socket.NoDelay = true;
        return new SslStream(new NetworkStream(socket, ownsSocket: true));
    }

    private static async Task ReadAsync(SslStream stream, Action<ReadOnlyMemory<byte>> receive)
    {
        byte[] buffer = new byte[256 * 1024];
        int filled = 0;
        while (await stream.ReadAsync(buffer.AsMemory(filled)) is > 0 and int read)
        {
            Memory<byte> rest = buffer.AsMemory(0, filled + read);
            while (rest.Length >= LengthBytes && LengthBytes + BinaryPrimitives.ReadInt32LittleEndian(rest.Span) is int end
                && end <= rest.Length)
            {
                receive(rest[LengthBytes..end]);
                rest = rest[end..];
            }

            rest.CopyTo(buffer);
            filled = rest.Length;
        }
    }

    private async Task<SslStream> ConnectAsync()
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPEndPoint.Parse(setup.Contact!));
        X509ChainPolicy trust = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile(setup.Credential);
        SslStream stream = Wrap(socket);
        await stream.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions { TargetHost = "127.0.0.1", CertificateChainPolicy = trust });
        return stream;
    }

    /// <summary>Writes a single message at once, and gathers those of a burst.</summary>
    private sealed class Outlet(SslStream stream)
    {
        /// <summary>A receiver that is further behind has stopped, and gets nothing more, as from a broker.</summary>
        private const int BacklogLimit = 32 * 1024 * 1024;

        private static readonly TimeSpan s_burst = TimeSpan.FromMicroseconds(500);

        private readonly Lock _lock = new();
        private ArrayBufferWriter<byte> _waiting = new();
        private ArrayBufferWriter<byte> _written = new();
        private bool _isWriting;
        private long _lastStart;

        public void Send(byte[] message)
        {
            lock (_lock)
            {
                if (_waiting.WrittenCount > BacklogLimit)
                {
                    return;
                }

                BinaryPrimitives.WriteInt32LittleEndian(_waiting.GetSpan(LengthBytes), message.Length);
                _waiting.Advance(LengthBytes);
                _waiting.Write(message);
                if (_isWriting)
                {
                    return;
                }

                _isWriting = true;
            }

            _ = Stopwatch.GetElapsedTime(_lastStart) < s_burst ? Task.Run(WriteAsync) : WriteAsync();
            _lastStart = Stopwatch.GetTimestamp();
        }

        private async Task WriteAsync()
        {
            while (TakeWaiting())
            {
                await stream.WriteAsync(_written.WrittenMemory);
                _written.ResetWrittenCount();
            }
        }

        private bool TakeWaiting()
        {
            lock (_lock)
            {
                (_written, _waiting) = (_waiting, _written);
                return _isWriting = _written.WrittenCount > 0;
            }
        }
    }
}
