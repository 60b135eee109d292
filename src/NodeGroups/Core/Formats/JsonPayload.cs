using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Text.Unicode;

namespace NodeGroups;

/// <summary>Reads and writes an application's values as JSON, with a limit on their depth.</summary>
internal static class JsonPayload
{
    /// <summary>The greatest depth, whatever the options allow: each level takes stack, and an overflow would end the
    /// process.</summary>
    public const int DepthLimit = 256;

    /// <exception cref="JsonException">The value is nested too deeply for its readers.</exception>
    public static byte[] Write<T>(T value, JsonTypeInfo type)
    {
        using JsonOutput json = WritePooled(value, type);
        return json.Written.ToArray();
    }

    /// <inheritdoc cref="Write"/>
    public static JsonOutput WritePooled<T>(T value, JsonTypeInfo type)
    {
        JsonOutput json = JsonOutput.Write(value, type);
        if (type.Options.MaxDepth > DepthLimit)
        {
            ThrowIfTooDeep(json.Written);
        }

        return json;
    }

    /// <inheritdoc cref="ValueFormat{T}.Read"/>
    public static Exception? Read<T>(ReadOnlyMemory<byte> payload, JsonTypeInfo<T> type, [MaybeNull] out T value)
    {
        value = default;
        if (!Utf8.IsValid(payload.Span))
        {
            // The serializer would quote the invalid bytes in its exception, at many times their size.
            return new JsonException("The JSON is not valid UTF-8.");
        }

        int pending = FinalValues.Count;
        try
        {
            if (type.Options.MaxDepth > DepthLimit)
            {
                ThrowIfTooDeep(payload.Span);
            }

            value = JsonSerializer.Deserialize(payload.Span, type);
            return null;
        }
        catch (JsonException exception) when (exception.Path is { } path && PrintableText.From(path) != path)
        {
            // The path quotes the payload's keys, and logs print an exception as it is.
            return new JsonException(PrintableText.From(exception.Message), exception.InnerException);
        }
        catch (Exception exception) when (exception.GetType() != typeof(OutOfMemoryException))
        {
            return exception;
        }
        finally
        {
            FinalValues.Discard(pending);
        }
    }

    private static void ThrowIfTooDeep(ReadOnlySpan<byte> json)
    {
        Utf8JsonReader reader = new(json, new JsonReaderOptions
        {
            MaxDepth = int.MaxValue,
            AllowTrailingCommas = true,
            CommentHandling = JsonCommentHandling.Skip,
        });
        while (reader.Read())
        {
            if (reader.CurrentDepth >= DepthLimit
                && reader.TokenType is JsonTokenType.StartArray or JsonTokenType.StartObject)
            {
                throw new JsonException($"The JSON is nested deeper than {DepthLimit} levels.");
            }
        }
    }
}
