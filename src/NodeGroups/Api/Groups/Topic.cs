using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Creates topics. Create each topic once, in code that publishers and subscribers share.</summary>
public static class Topic
{
    /// <summary>Creates a topic with source-generated JSON metadata, for trimmed and Native AOT applications.</summary>
    /// <typeparam name="T">The message's type.</typeparam>
    /// <param name="name">The name on the wire, for example <c>orders.price-changes</c>. See
    /// the <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <param name="message">The JSON metadata of the message's type.</param>
    /// <returns>The topic.</returns>
    /// <exception cref="ArgumentException"><paramref name="name"/> is not valid.</exception>
    public static Topic<T> Create<T>(string name, JsonTypeInfo<T> message) =>
        new(name, new JsonFormat<T>(message));

    /// <summary>Creates a topic whose source-generated JSON metadata is loaded on first use, which shortens
    /// startup.</summary>
    /// <typeparam name="T">The message's type.</typeparam>
    /// <param name="name">The name on the wire. See the
    /// <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <param name="message">Returns the JSON metadata of the message's type. It is called once.</param>
    /// <returns>The topic.</returns>
    /// <exception cref="ArgumentNullException">An argument is null.</exception>
    /// <exception cref="ArgumentException"><paramref name="name"/> is not valid.</exception>
    public static Topic<T> Create<T>(string name, Func<JsonTypeInfo<T>> message) =>
        new(name, new JsonFormat<T>(message));

    /// <summary>Creates a topic for raw bytes, such as files and images.</summary>
    /// <param name="name">The name on the wire. See the
    /// <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <returns>The topic.</returns>
    /// <remarks>A message can have up to <see cref="GossipSettings.PayloadBytesLimit"/> bytes, 64 MiB by default.
    /// Publishing copies the bytes. Subscribers must not modify the bytes that they receive.</remarks>
    /// <exception cref="ArgumentException"><paramref name="name"/> is not valid.</exception>
    public static Topic<ReadOnlyMemory<byte>> CreateBytes(string name) => new(name, BytesFormat.Instance);

    /// <summary>Creates a topic with JSON metadata found by reflection. This overload does not support trimming or
    /// Native AOT.</summary>
    /// <typeparam name="T">The message's type.</typeparam>
    /// <param name="name">The name on the wire. See the
    /// <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <param name="options">The JSON options. If null, the library's defaults apply.</param>
    /// <returns>The topic.</returns>
    /// <remarks>See <see cref="RpcMethod.Create{TRequest, TReply}(string, JsonSerializerOptions)"/> for the members
    /// that are serialized.</remarks>
    /// <exception cref="ArgumentException"><paramref name="name"/> is not valid.</exception>
    [RequiresUnreferencedCode(ReflectionJson.Message)]
    [RequiresDynamicCode(ReflectionJson.Message)]
    public static Topic<T> Create<T>(string name, JsonSerializerOptions? options = null) =>
        new(name, new JsonFormat<T>(ReflectionJson.GetTypeInfo<T>(options)) { IsFromResolver = true });
}

/// <summary>A topic of messages: a name and the messages' type. Immutable.</summary>
/// <typeparam name="T">The message's type.</typeparam>
public sealed class Topic<T>
{
    internal Topic(string name, ValueFormat<T> format)
    {
        NameRules.ThrowIfInvalid(name);
        Name = name;
        Format = format;
    }

    /// <summary>Gets the name that identifies the topic on all nodes.</summary>
    public string Name { get; }

    /// <summary>Gets the JSON metadata of the message's type. The metadata is not used if the topic was created with
    /// <see cref="Topic.CreateBytes"/>.</summary>
    public JsonTypeInfo<T> Message => (Format as JsonFormat<T>)?.Type ?? (JsonTypeInfo<T>)(object)BytesFormat.Json;

    /// <summary>Gets a value indicating whether messages are raw bytes.</summary>
    public bool IsBytes => Format is BytesFormat;

    /// <summary>Returns the name.</summary>
    /// <returns>The name on the wire.</returns>
    public override string ToString() => Name;

    internal ValueFormat<T> Format { get; }
}
