using System.Text.Json;
using System.Text.Json.Serialization;

namespace NodeGroups;

/// <summary>The source-generated metadata for an application's untyped JSON (<see cref="JsonElement"/>), with the
/// serializer's default depth limit.</summary>
[JsonSourceGenerationOptions(Converters = [typeof(AnyJsonConverter)])]
[JsonSerializable(typeof(JsonElement))]
internal sealed partial class AnyJson : JsonSerializerContext;
