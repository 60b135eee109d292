using System.Text.Json.Serialization;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Json;

/// <summary>A message of a user that names things of the library.</summary>
internal sealed record Names(
    NodeId Node, NodeAddress Address, GroupName Group, ScheduleId Schedule, RumorId Rumor, Peer Peer, GroupName? Other);

/// <summary>A JSON context as users generate it, without converters.</summary>
[JsonSerializable(typeof(Names))]
[JsonSerializable(typeof(Member))]
[JsonSerializable(typeof(NodeStatus))]
[JsonSerializable(typeof(TransferProgress))]
[JsonSerializable(typeof(List<Names>))]
[JsonSerializable(typeof(Dictionary<NodeId, int>))]
[JsonSerializable(typeof(Dictionary<NodeAddress, int>))]
[JsonSerializable(typeof(Dictionary<GroupName, int>))]
[JsonSerializable(typeof(Dictionary<ScheduleId, int>))]
internal sealed partial class IdentityJson : JsonSerializerContext;
