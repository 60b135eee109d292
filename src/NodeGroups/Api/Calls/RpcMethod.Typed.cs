using System.Text.Json.Serialization.Metadata;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Describes a method that nodes can call on each other, by its name and the types of its argument and result.
/// Immutable.</summary>
/// <typeparam name="TRequest">The argument's type.</typeparam>
/// <typeparam name="TReply">The result's type.</typeparam>
public sealed class RpcMethod<TRequest, TReply>
{
    internal RpcMethod(string name, ValueFormat<TRequest> request, ValueFormat<TReply> reply)
    {
        NameRules.ThrowIfInvalid(name);
        Name = name;
        RequestFormat = request;
        ReplyFormat = reply;
    }

    /// <summary>Gets the name that identifies the method on all nodes.</summary>
    public string Name { get; }

    /// <summary>Gets the JSON metadata of the argument's type. The metadata is not used if the method was created with
    /// <see cref="RpcMethod.CreateBytes"/>.</summary>
    public JsonTypeInfo<TRequest> Request =>
        (RequestFormat as JsonFormat<TRequest>)?.Type ?? (JsonTypeInfo<TRequest>)(object)BytesFormat.Json;

    /// <summary>Gets the JSON metadata of the result's type. The metadata is not used if the method was created with
    /// <see cref="RpcMethod.CreateBytes"/>.</summary>
    public JsonTypeInfo<TReply> Reply =>
        (ReplyFormat as JsonFormat<TReply>)?.Type ?? (JsonTypeInfo<TReply>)(object)BytesFormat.Json;

    internal ValueFormat<TRequest> RequestFormat { get; }

    internal ValueFormat<TReply> ReplyFormat { get; }

    /// <summary>Returns the name.</summary>
    /// <returns>The name on the wire.</returns>
    public override string ToString() => Name;
}
