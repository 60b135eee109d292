using System.Text.Json.Serialization;
using NodeGroups.Caching;

namespace NodeGroups;

/// <summary>Source-generated JSON metadata of what the page reads.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(CacheSurvey))]
[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(NodeStatus))]
[JsonSerializable(typeof(TestMessageResult))]
internal sealed partial class PageJson : JsonSerializerContext;
