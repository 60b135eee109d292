using System.Runtime.InteropServices;
using System.Text.Json;

namespace NodeGroups;

/// <summary>Measures JSON values in bytes, and estimates the serialized size of a group's service or
/// schedule.</summary>
internal static class JsonSize
{
    public static int Of(JsonElement value) => JsonMarshal.GetRawUtf8Value(value).Length;

    /// <summary>Returns the approximate size of an entry on the wire.</summary>
    public static int Of(LedgerEntry entry)
    {
        JsonElement value = entry.Service?.Configuration ?? entry.Schedule?.Value ?? default;
        return 512 + entry.Key.Length + (value.ValueKind == JsonValueKind.Undefined ? 0 : Of(value));
    }
}
