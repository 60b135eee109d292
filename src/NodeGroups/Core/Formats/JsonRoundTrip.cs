using System.Text.Json;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Checks whether a shared value survives a round trip through JSON serialization.</summary>
internal static class JsonRoundTrip
{
    /// <summary>Returns why readers will not get a value as it was written; null if they will. Never throws.</summary>
    public static string? FindProblem<T>(JsonFormat<T> format, T value, byte[] json, out Exception? cause)
    {
        cause = format.Read(json, out T? read);
        if (cause is not null || read is null)
        {
            return cause is null ? "The value is deserialized as null." : ExceptionText.Describe(cause);
        }

        try
        {
            // Serialize the original again too: a property that is computed, for example from the time, differs between
            // any two writes, and is not a problem.
            byte[] again = format.Write(read);
            return again.AsSpan().SequenceEqual(json) || HaveSameBytes(again, json)
                || !format.Write(value).AsSpan().SequenceEqual(json)
                    ? null
                    : $"{NameDifference(json, again)} is different after deserialization. Each property needs a public "
                        + "setter or a constructor parameter.";
        }
        catch (Exception exception)
        {
            cause = exception;
            return ExceptionText.Describe(exception);
        }
    }

    /// <summary>
    /// Compares bytes regardless of their order, because sets and dictionaries may reorder their items.
    /// </summary>
    private static bool HaveSameBytes(byte[] one, byte[] other) =>
        one.Length == other.Length && one.Order().SequenceEqual(other.Order());

    private static string NameDifference(byte[] json, byte[] again)
    {
        int equal = json.AsSpan().CommonPrefixLength(again);
        string name = "The value";
        Utf8JsonReader reader = new(json, new JsonReaderOptions { MaxDepth = JsonPayload.DepthLimit });
        while (reader.Read() && reader.TokenStartIndex <= equal)
        {
            if (reader.TokenType == JsonTokenType.PropertyName)
            {
                name = $"'{reader.GetString()}'";
            }
        }

        return name;
    }
}
