using System.Text;
using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>A rumor that a simulated node received.</summary>
/// <param name="Id">The rumor's ID.</param>
/// <param name="Topic">Its topic.</param>
/// <param name="Payload">Its bytes.</param>
/// <param name="Hops">The number of hops that the rumor took.</param>
/// <param name="At">The virtual time of delivery.</param>
/// <param name="Receiver">The process that received it.</param>
public sealed record ReceivedRumor(
    RumorId Id, string Topic, ReadOnlyMemory<byte> Payload, int Hops, MonotonicTime At, NodeId Receiver)
{
    /// <summary>Gets the bytes as UTF-8 text.</summary>
    public string Text => Encoding.UTF8.GetString(Payload.Span);
}
