using System.Text.Json.Serialization;

namespace NodeGroups.Runtime;

/// <summary>Source-generated JSON metadata of the reads and writes of shared values by tools.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    MaxDepth = 32)]
[JsonSerializable(typeof(ValueQuery))]
[JsonSerializable(typeof(ValuePage))]
[JsonSerializable(typeof(ValueEdit))]
[JsonSerializable(typeof(ValueEditReply))]
internal sealed partial class ValueToolJson : JsonSerializerContext;
