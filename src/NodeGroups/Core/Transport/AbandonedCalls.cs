using System.Buffers.Binary;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Removes the requests and replies of abandoned calls from a <see cref="SendQueue"/> before they are
/// sent.</summary>
/// <remarks>Such frames are useless, and would delay later calls. A later frame in the same queue withdraws them. At
/// the caller, the cancellation withdraws the request. At the called node, the refusal that answers a cancellation
/// withdraws the reply. So no frame needs a timer or a record, and a wrapper of the transport needs no extra
/// method.</remarks>
internal sealed class AbandonedCalls
{
    /// <summary>Bounds the set, because a call stays in it if its cancellation is dropped. A full queue has fewer
    /// requests that are worth removing.</summary>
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

    /// <summary>Removes the requests and replies of abandoned calls from a chunk, in place.</summary>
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
