using System.Text.Json.Serialization;

namespace NodeGroups;

/// <summary>Source-generated JSON metadata of the messages that replicate a group's services and schedules.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    MaxDepth = 32,
    Converters = [typeof(AnyJsonConverter)])]
[JsonSerializable(typeof(LedgerChange))]
[JsonSerializable(typeof(LedgerReply))]
[JsonSerializable(typeof(LedgerRequest))]
[JsonSerializable(typeof(LedgerDifference))]
internal sealed partial class LedgerJson : JsonSerializerContext;
