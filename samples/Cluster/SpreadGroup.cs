namespace Cluster;

/// <summary>The groups whose messages are compared. They have the same members, and differ in their strategy.</summary>
internal enum SpreadGroup
{
    /// <summary>The strategy of the command line, by default <c>Auto</c>.</summary>
    Gossip,

    /// <summary>The publisher sends a copy to every member.</summary>
    Broadcast,

    /// <summary>Each member gets the message from one other, and forwards it to a few.</summary>
    Tree,
}
