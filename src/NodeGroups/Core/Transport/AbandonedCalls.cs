using System.Buffers.Binary;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>The calls that have ended while their requests or replies may still wait in a <see cref="SendQueue"/>. Sent all
/// the same, those would be of use to nobody, and hold up the calls that follow.</summary>
/// <remarks>Each such call sends a cancellation or a refusal through the same queue. So no frame needs a timer or a record,
/// and a wrapper of the transport needs no further method.</remarks>
internal sealed class AbandonedCalls
{
    /// <summary>More than a full queue has requests worth the search. It bounds the calls whose cancellation was
    /// dropped.</summary>
    private const int Limit = 65_536;

    private readonly HashSet<CallKey> _calls = [];

    public bool IsEmpty => _calls.Count == 0;

    public void Add(CallKey call)
    {
        if (_calls.Count < Limit)
        {
            _calls.Add(call);
        }
    }

    public void MoveTo(AbandonedCalls other) => other._calls.UnionWith(_calls);

    /// <summary>Removes their requests and replies from a chunk, and moves the other frames up.</summary>
    public SendChunk RemoveFrom(SendChunk chunk)
    {
        int kept = 0;
        int frames = 0;
        for (Span<byte> rest = chunk.Buffer.AsSpan(0, chunk.Length); !rest.IsEmpty;)
        {
            Span<byte> frame = rest[..BinaryPrimitives.ReadInt32LittleEndian(rest)];
            rest = rest[frame.Length..];
            CallKey? call = CallKey.Of(frame, out bool withdraws);
            if (withdraws)
            {
                _calls.Remove(call!.Value);
            }
            else if (call is not null && _calls.Contains(call.Value))
            {
                continue;
            }

            frame.CopyTo(chunk.Buffer.AsSpan(kept));
            kept += frame.Length;
            frames++;
        }

        return chunk with { Length = kept, Frames = frames };
    }
}
