using System.Text.Json.Serialization;

namespace NodeGroups.Runtime;

/// <summary>Source-generated JSON metadata of forwarded calls and messages.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    MaxDepth = 32)]
[JsonSerializable(typeof(ForwardedCall))]
[JsonSerializable(typeof(ForwardedReply))]
[JsonSerializable(typeof(ForwardedMessage))]
[JsonSerializable(typeof(RumorId))]
internal sealed partial class ForwardJson : JsonSerializerContext;
