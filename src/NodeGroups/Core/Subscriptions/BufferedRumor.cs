using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>A message that a reader has taken from a subscription's buffer, before it is deserialized.</summary>
/// <param name="First">The first rumor of its run (a batch of one origin's consecutive rumors), or the rumor
/// itself.</param>
/// <param name="Index">The rumor's position in the run.</param>
/// <param name="Payload">Its payload.</param>
internal readonly record struct BufferedRumor(RumorMessage First, int Index, ReadOnlyMemory<byte> Payload)
{
    public RumorId Id => new(First.Group, First.Origin, First.Sequence + (ulong)Index);

    public RumorMessage ToMessage() => First with { Sequence = Id.Sequence, Payload = Payload };
}
