using System.Text.Json.Serialization;

namespace NodeGroups;

/// <summary>A reference through which other nodes can call a function on one node. You can send the reference inside
/// any argument, result or message. Immutable.</summary>
/// <typeparam name="T">The argument's type.</typeparam>
/// <remarks>
/// <para>Create one with <see cref="CallbackExtensions"/> and call it with <c>InvokeAsync</c> on any node. For a
/// function that returns a value, see <see cref="RemoteCallback{TRequest, TReply}"/>.</para>
/// <para>Treat the token like a password: whoever has it can call the function. It contains 128 random bits, and is
/// valid only while the node that created it runs.</para>
/// <para>In JSON, it is an object with one property, <c>token</c>.</para>
/// </remarks>
public sealed record RemoteCallback<T>
{
    /// <summary>Creates a callback from its token.</summary>
    /// <param name="token">The token, from <see cref="Token"/>.</param>
    /// <exception cref="ArgumentException"><paramref name="token"/> is not a token.</exception>
    [JsonConstructor]
    public RemoteCallback(string token)
    {
        Parts = CallbackToken.Parse(token);
        Token = token;
    }

    internal RemoteCallback(CallbackToken parts)
    {
        Parts = parts;
        Token = parts.ToText();
    }

    /// <summary>Gets the secret token that identifies the callback. Anyone who has the token can call the
    /// function.</summary>
    [JsonPropertyName("token")]
    public string Token { get; }

    /// <summary>Gets the ID of the node on which the function runs.</summary>
    [JsonIgnore]
    public NodeId Owner => Parts.Owner;

    internal CallbackToken Parts { get; }

    /// <summary>Returns a string for display, without the secret part of the token.</summary>
    /// <returns>For example <c>callback of 1f2e3d4c@127.0.0.1:7400</c>.</returns>
    public override string ToString() => Parts.ToString();
}
