using System.Text.Json.Serialization;
using NodeGroups.Caching;

namespace NodeGroups;

/// <summary>Source-generated JSON metadata for the responses of the live cluster page.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(CacheSurvey))]
[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(NodeStatus))]
[JsonSerializable(typeof(TestMessageResult))]
internal sealed partial class PageJson : JsonSerializerContext;
