using System.Text.Json.Serialization;

namespace NodeGroups.Processes;

/// <summary>The source-generated JSON metadata for the <see cref="RemoteControl"/> methods.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    MaxDepth = 32)]
[JsonSerializable(typeof(SpawnRequest))]
[JsonSerializable(typeof(RemoteNode))]
[JsonSerializable(typeof(bool))]
[JsonSerializable(typeof(Nothing))]
internal sealed partial class ProcessJson : JsonSerializerContext;
