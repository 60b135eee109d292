using System.Text.Json.Serialization;

namespace NodeGroups.Caching;

/// <summary>Source-generated JSON metadata of the methods that show and clear a distributed cache.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    MaxDepth = 32)]
[JsonSerializable(typeof(CacheQuery))]
[JsonSerializable(typeof(CacheClearing))]
[JsonSerializable(typeof(CacheSurvey))]
[JsonSerializable(typeof(RemovalRequest))]
[JsonSerializable(typeof(RemovedEntries))]
internal sealed partial class CacheToolJson : JsonSerializerContext;
