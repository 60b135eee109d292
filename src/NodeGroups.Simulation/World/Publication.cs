using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>A rumor that a scenario has asked a node to publish.</summary>
internal sealed record Publication(string Topic, ReadOnlyMemory<byte> Payload, Action<RumorId>? OnPublished)
{
    /// <summary>Gets or sets the id. It has the default value while the rumor waits, and if it was refused.</summary>
    public RumorId Id { get; set; }
}
