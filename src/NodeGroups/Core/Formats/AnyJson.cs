using System.Text.Json;
using System.Text.Json.Serialization;

namespace NodeGroups;

/// <summary>The source-generated metadata for arbitrary JSON of applications, with the usual depth limit.</summary>
[JsonSourceGenerationOptions(Converters = [typeof(AnyJsonConverter)])]
[JsonSerializable(typeof(JsonElement))]
internal sealed partial class AnyJson : JsonSerializerContext;
