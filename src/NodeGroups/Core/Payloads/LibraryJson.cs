using System.Text.Json.Serialization;

namespace NodeGroups;

/// <summary>Source-generated JSON metadata of status and group administration.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    MaxDepth = 32)]
[JsonSerializable(typeof(bool))]
[JsonSerializable(typeof(NodeStatus))]
[JsonSerializable(typeof(ChildStatus))]
[JsonSerializable(typeof(GroupRequest))]
[JsonSerializable(typeof(GroupViewData))]
internal sealed partial class LibraryJson : JsonSerializerContext;
