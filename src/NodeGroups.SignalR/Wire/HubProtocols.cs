using System.Buffers;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;

namespace NodeGroups.SignalR;

/// <summary>Serializes SignalR messages in the protocols that a hub supports, such as JSON and MessagePack.</summary>
/// <param name="resolver">The application's protocols.</param>
/// <param name="supported">The names of those that the hub supports; null for all.</param>
internal sealed class HubProtocols(IHubProtocolResolver resolver, IList<string>? supported)
{
    private volatile IHubProtocol[] _protocols = supported is null
        ? [.. resolver.AllProtocols]
        : [.. supported.Select(name => resolver.GetProtocol(name, null)).OfType<IHubProtocol>().Distinct()];

    public static SerializedMessage Serialize(HubMessage message, IHubProtocol protocol) =>
        new(protocol.Name, protocol.GetMessageBytes(message));

    public void ReplaceBy(HubProtocols other) => _protocols = other._protocols;

    /// <summary>Serializes a message once for each protocol, because the sender does not know the clients.</summary>
    public SerializedMessage[] Serialize(HubMessage message)
    {
        IHubProtocol[] protocols = _protocols;
        SerializedMessage[] payloads = new SerializedMessage[protocols.Length];
        for (int i = 0; i < payloads.Length; i++)
        {
            payloads[i] = Serialize(message, protocols[i]);
        }

        return payloads;
    }

    /// <summary>Reads a client's completion that its server has forwarded.</summary>
    /// <exception cref="HubException">It cannot be read.</exception>
    public CompletionMessage ReadCompletion(SerializedMessage payload, Type resultType)
    {
        ReadOnlySequence<byte> bytes = new(payload.Serialized);
        string problem = $"Error trying to deserialize result to {resultType.Name}.";
        HubMessage? message = null;
        try
        {
            Array.Find(_protocols, protocol => protocol.Name == payload.ProtocolName)
                ?.TryParseMessage(ref bytes, new ResultBinder(resultType), out message);
        }
        catch (Exception exception)
        {
            throw new HubException(problem, exception);
        }

        return message as CompletionMessage ?? throw new HubException(problem);
    }

    private sealed class ResultBinder(Type resultType) : IInvocationBinder
    {
        public Type GetReturnType(string invocationId) => resultType;

        public IReadOnlyList<Type> GetParameterTypes(string methodName) => throw new NotSupportedException();

        public Type GetStreamItemType(string streamId) => throw new NotSupportedException();
    }
}
