using System.Text.Encodings.Web;
using System.Text.Json;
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
internal sealed partial class LedgerJson : JsonSerializerContext
{
    /// <summary>Gets the metadata that keeps the escaping of <see cref="ValueFormat{T}.WriteElement"/>.</summary>
    public static LedgerJson Escaping =>
        field ??= new(new JsonSerializerOptions(Default.Options) { Encoder = JavaScriptEncoder.Default });
}
