namespace NodeGroups;

/// <summary>The traffic of a node during five seconds, in a <see cref="ClusterStatus"/>. Immutable.</summary>
/// <param name="Age">How long ago the five seconds ended.</param>
/// <param name="CallsPerSecond">The calls made and handled per second, without the library's own calls.</param>
/// <param name="MessagesPerSecond">The gossiped messages delivered per second.</param>
/// <param name="BytesPerSecond">The bytes sent and received per second.</param>
/// <param name="DropsPerSecond">The messages dropped per second.</param>
public sealed record TrafficSample(
    TimeSpan Age, double CallsPerSecond, double MessagesPerSecond, double BytesPerSecond, double DropsPerSecond);
