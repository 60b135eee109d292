using System.Text.Json.Serialization;
using NodeGroups.Values;

namespace NodeGroups.Runtime;

/// <summary>Source-generated JSON metadata for the requests by which tools read and write shared values.</summary>
/// <remarks>Generated writers are disabled, because they write a null byte array, which means a removal, as an empty
/// array.</remarks>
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
