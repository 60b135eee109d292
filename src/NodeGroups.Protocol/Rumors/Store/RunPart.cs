using System.Buffers.Binary;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Refers to one or more consecutive rumors within a <see cref="StoredRun"/>. It is valid only until the
/// store changes.</summary>
/// <param name="Run">The run.</param>
/// <param name="Sequence">The number of the first rumor.</param>
/// <param name="Count">The number of rumors.</param>
internal readonly record struct RunPart(StoredRun Run, ulong Sequence, int Count = 1)
{
    /// <summary>Gets the number of the last rumor.</summary>
    public ulong Last => Sequence + (ulong)Count - 1;

    /// <summary>Gets the payload of the first rumor, in memory that will be reused.</summary>
    public ReadOnlyMemory<byte> Payload => Run.PayloadOf(Sequence);

    /// <summary>Gets the size of all payloads.</summary>
    public int Bytes => Run.BytesOf(Sequence, Count);

    /// <summary>Gets one of the rumors.</summary>
    public RunPart this[int index] => new(Run, Sequence + (ulong)index);

    /// <summary>Writes the payloads as in a <see cref="RumorRun"/>.</summary>
    public void CopyTo(Span<byte> destination)
    {
        if (Run.IsSingle)
        {
            ReadOnlySpan<byte> payload = Payload.Span;
            BinaryPrimitives.WriteUInt16LittleEndian(destination, (ushort)payload.Length);
            payload.CopyTo(destination[RumorRun.LengthBytes..]);
        }
        else
        {
            Run.PayloadsOf(Sequence, Count).Span.CopyTo(destination);
        }
    }

    /// <summary>Compares the payloads with those at the start of a <see cref="RumorRun"/>, and advances the span
    /// past them.</summary>
    /// <returns>The number of payloads that differ.</returns>
    public int Compare(ref ReadOnlySpan<byte> payloads)
    {
        if (!Run.IsSingle && Run.PayloadsOf(Sequence, Count).Span is var own && payloads.StartsWith(own))
        {
            payloads = payloads[own.Length..];
            return 0;
        }

        int differing = 0;
        for (int i = 0; i < Count; i++)
        {
            differing += this[i].Payload.Span.SequenceEqual(RumorRun.Cut(ref payloads)) ? 0 : 1;
        }

        return differing;
    }

    /// <summary>Creates the message of the first rumor for other members.</summary>
    /// <param name="group">The group.</param>
    /// <param name="payload">The payload, in memory that will not be reused.</param>
    public RumorMessage CreateOutgoing(GroupName group, ReadOnlyMemory<byte> payload) =>
        new(group, Run.Origin.Origin, Sequence, Run.Hops + 1, Run.Kind, Run.Topic, payload, Run.Route);
}
