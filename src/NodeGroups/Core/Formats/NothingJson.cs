using System.Text.Json.Serialization;

namespace NodeGroups;

/// <summary>Source-generated JSON metadata of <see cref="Nothing"/>.</summary>
[JsonSerializable(typeof(Nothing))]
internal sealed partial class NothingJson : JsonSerializerContext;
