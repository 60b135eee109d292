using System.Net.Sockets;
using NodeGroups;
using NodeGroups.Protocol;

namespace CustomTransportSample;

/// <summary>Carries frames in both directions over one socket, whichever end has opened it.</summary>
internal sealed class Connection(Socket socket, Outbox outbox) : IDisposable
{
    public Socket Socket => socket;

    public Outbox Outbox => outbox;

    /// <summary>Gets or sets the node at the other end. Before the handshake, its id is unknown, and its address is
    /// known only if this node dialled.</summary>
    public Peer Peer { get; set; }

    /// <summary>Runs until the peer closes the connection, and throws if it breaks.</summary>
    public async Task RunAsync(Stream stream, Inbox inbox, int frameLimit, CancellationToken cancellationToken)
    {
        _ = WriteAsync(stream);
        while (await Frames.ReadAsync(stream, frameLimit, cancellationToken) is { } frame)
        {
            await inbox.AddAsync(new ReceivedFrame(Peer, frame));
        }
    }

    /// <summary>Closes the socket and the outbox, which also stops the writer.</summary>
    public void Dispose()
    {
        outbox.Discard();
        socket.Dispose();
    }

    private async Task WriteAsync(Stream stream)
    {
        try
        {
            try
            {
                await outbox.WriteToAsync(stream);
            }
            finally
            {
                // The peer reads the remaining frames and closes its end, which stops this node's reader.
                socket.Shutdown(SocketShutdown.Send);
            }
        }
        catch (Exception exception) when (exception is IOException or SocketException or ObjectDisposedException)
        {
            // The reader reports the failure, after it has delivered the frames that arrived earlier.
        }
    }
}
