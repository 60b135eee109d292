using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.SignalR.Protocol;

namespace NodeGroups.SignalR.Tests.Twins;

/// <summary>What a client has received, in a form that can be compared and printed.</summary>
internal sealed record Received(string Method, int Caller, int Number, string Value)
{
    public static Received From(HubMessage message) => message switch
    {
        InvocationMessage { Arguments: [int caller, int number, var value] } invocation =>
            new(invocation.Target, caller, number, Describe(value)),
        CloseMessage close => new("Close", 0, 0, $"{close.Error}, may reconnect: {close.AllowReconnect}"),
        _ => new(message.GetType().Name, 0, 0, ""),
    };

    /// <summary>Returns a short value as text, and the length and hash of a long one.</summary>
    public static string Describe(object? value) => value switch
    {
        double number => $"{number}",
        JsonElement element => Shorten(JsonMarshal.GetRawUtf8Value(element)),
        _ => Shorten(JsonSerializer.SerializeToUtf8Bytes(value)),
    };

    public override string ToString() => $"{Method} #{Number} of caller {Caller}: {Value}";

    private static string Shorten(ReadOnlySpan<byte> json)
    {
        if (json.Length <= 100)
        {
            return Encoding.UTF8.GetString(json);
        }

        HashCode hash = default;
        hash.AddBytes(json);
        return $"{json.Length} bytes with the hash {hash.ToHashCode():x8}";
    }
}
