using System.Text.Json.Serialization;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Source-generated JSON metadata of settings that a parent sends to its child nodes.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    MaxDepth = 32,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(MembershipSettings))]
[JsonSerializable(typeof(GossipSettings))]
[JsonSerializable(typeof(TransportLimits))]
internal sealed partial class SettingsJson : JsonSerializerContext;
