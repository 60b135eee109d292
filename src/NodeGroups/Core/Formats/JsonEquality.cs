using System.Text.Json;

namespace NodeGroups;

/// <summary>Compares two JSON values by their content. Either value may be undefined.</summary>
internal static class JsonEquality
{
    /// <summary>Compares two values, either of which may be missing.</summary>
    public static bool AreEqual(JsonElement one, JsonElement other) =>
        one.ValueKind == other.ValueKind && (one.ValueKind == JsonValueKind.Undefined || JsonElement.DeepEquals(one, other));
}
