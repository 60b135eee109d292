using System.Buffers.Binary;
using System.Text;
using NodeGroups;
using NodeGroups.Protocol;

namespace CustomTransportSample;

/// <summary>The handshake: both nodes send their identity, and each checks that the other belongs to its
/// cluster.</summary>
internal sealed class Greeting(TransportContext context, NodeAddress address)
{
    private const string Version = "unix/1";

    /// <summary>Sends this node's identity, and returns the other node's identity.</summary>
    /// <exception cref="InvalidDataException">The other end is not a node of this cluster.</exception>
    public async Task<Peer> ExchangeAsync(Stream stream, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(context.Limits.HandshakeTimeout);

        await stream.WriteAsync(Encode(), limit.Token);
        byte[]? answer = await Frames.ReadAsync(stream, context.Limits.HandshakeBytes, limit.Token);
        return Decode(answer ?? throw new EndOfStreamException());
    }

    private byte[] Encode()
    {
        byte[] text = Encoding.UTF8.GetBytes($"{Version} {context.NodeId} {address} {context.ClusterId}");
        byte[] frame = new byte[Frames.LengthBytes + text.Length];
        BinaryPrimitives.WriteInt32LittleEndian(frame, frame.Length);
        text.CopyTo(frame, Frames.LengthBytes);
        return frame;
    }

    private Peer Decode(byte[] frame)
    {
        string[] words = Encoding.UTF8.GetString(frame.AsSpan(Frames.LengthBytes)).Split(' ', count: 4);
        if (words is not [Version, string idText, string addressText, string cluster]
            || !NodeId.TryParse(idText, null, out NodeId id)
            || !NodeAddress.TryParse(addressText, null, out NodeAddress listensAt))
        {
            throw new InvalidDataException($"It does not speak {Version}.");
        }

        if (cluster != context.ClusterId)
        {
            throw new InvalidDataException($"{listensAt} belongs to the cluster '{cluster}', not to '{context.ClusterId}'.");
        }

        return new Peer(id, listensAt);
    }
}
