using System.Text.Json.Serialization;
using NodeGroups.Values;

namespace NodeGroups.Runtime;

/// <summary>Source-generated JSON metadata of the reads and writes of shared values by tools.</summary>
/// <remarks>It has no generated writers, because those write a null array of bytes, a removal, as an empty
/// one.</remarks>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    MaxDepth = 32)]
[JsonSerializable(typeof(ValueQuery))]
[JsonSerializable(typeof(ValuePage))]
[JsonSerializable(typeof(ValueEdit))]
[JsonSerializable(typeof(ValueEditReply))]
[JsonSerializable(typeof(SettingSummary))]
internal sealed partial class ValueToolJson : JsonSerializerContext;
