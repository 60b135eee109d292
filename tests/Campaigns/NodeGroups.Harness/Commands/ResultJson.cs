using System.Text.Encodings.Web;
using System.Text.Json;

namespace NodeGroups.Harness;

/// <summary>Results for machines: one object of JSON, on one line.</summary>
public static class ResultJson
{
    private static readonly JsonSerializerOptions Naming = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static string Write<T>(T result) => JsonSerializer.Serialize(result, Naming);
}
