using System.Text.Json.Serialization;

namespace NodeGroups.Runtime;

/// <summary>Source-generated JSON metadata of reports and test messages.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, MaxDepth = 32)]
[JsonSerializable(typeof(bool))]
[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(TestMessageResult))]
[JsonSerializable(typeof(TestMessage))]
[JsonSerializable(typeof(TestAck))]
internal sealed partial class ReportsJson : JsonSerializerContext;
