using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>Writes and reads the argument of a remote callback: a JSON array of the secret that identifies the
/// callback, and the application's value.</summary>
internal static class CallbackPayload
{
    /// <summary>The number of leading bytes that must contain the whole secret, even if it is escaped.</summary>
    private const int SecretLimit = 256;

    /// <summary>Writes the array. The array does not count as a level of the value's JSON.</summary>
    public static byte[] Write<T>(string secret, T value, JsonTypeInfo<T> type)
    {
        using JsonOutput json = JsonSender<T>.Of(type, isFromResolver: false).Write(value, readsBack: false);
        byte[] start = Encoding.ASCII.GetBytes($"[\"{secret}\",");
        byte[] payload = new byte[start.Length + json.Written.Length + 1];
        start.CopyTo(payload, 0);
        json.Written.CopyTo(payload.AsSpan(start.Length));
        payload[^1] = (byte)']';
        return payload;
    }

    /// <summary>Reads the secret. Never throws for invalid bytes.</summary>
    public static bool TryReadSecret(ReadOnlyMemory<byte> payload, [NotNullWhen(true)] out string? secret)
    {
        Read(payload, out secret);
        return CallbackToken.IsSecret(secret);
    }

    /// <summary>Finds the value's JSON without validating it. Never throws for invalid bytes.</summary>
    public static bool TryFindValue(ReadOnlyMemory<byte> payload, out ReadOnlyMemory<byte> value)
    {
        ReadOnlyMemory<byte> rest = Read(payload, out _).Trim(" \t\r\n"u8);
        bool isFound = rest.Span is [(byte)',', .., (byte)']'];
        value = isFound ? rest[1..^1] : default;
        return isFound;
    }

    /// <summary>Reads the secret and returns the rest.</summary>
    private static ReadOnlyMemory<byte> Read(ReadOnlyMemory<byte> payload, out string? secret)
    {
        secret = null;
        try
        {
            // Parse only the start: the rest is application data, which may be long, and an exception would quote it.
            ReadOnlySpan<byte> start = payload.Span[..Math.Min(payload.Length, SecretLimit)];
            Utf8JsonReader reader = new(start, isFinalBlock: false, default);
            if (reader.Read() && reader.TokenType == JsonTokenType.StartArray
                && reader.Read() && reader.TokenType == JsonTokenType.String)
            {
                secret = reader.GetString();
                return payload[(int)reader.BytesConsumed..];
            }
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            // The payload is not a callback's argument.
        }

        return default;
    }
}
