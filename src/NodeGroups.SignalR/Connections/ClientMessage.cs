using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;

namespace NodeGroups.SignalR;

/// <summary>A serialized SignalR message that the queues of many clients share. Immutable.</summary>
internal sealed class ClientMessage(SerializedMessage[] payloads)
{
    public SerializedHubMessage Serialized { get; } = new(payloads);

    /// <summary>
    /// Gets whether a sender on this server addressed the connection by ID, and so waits for the write.
    /// </summary>
    public bool IsDirect { get; init; }

    /// <summary>Serializes a message in the protocols of some clients only.</summary>
    public static SerializedMessage[] Serialize(HubMessage message, params ReadOnlySpan<LocalConnection> clients)
    {
        SerializedMessage[] payloads = [];
        foreach (LocalConnection client in clients)
        {
            if (client.Context.Protocol is { } protocol && SizeIn(payloads, protocol.Name) < 0)
            {
                payloads = [.. payloads, HubProtocols.Serialize(message, protocol)];
            }
        }

        return payloads;
    }

    /// <returns>The message's size in a protocol; -1 if the sender does not support the protocol.</returns>
    public int SizeIn(string protocol) => SizeIn(payloads, protocol);

    private static int SizeIn(SerializedMessage[] payloads, string protocol)
    {
        foreach (SerializedMessage payload in payloads)
        {
            if (payload.ProtocolName == protocol)
            {
                return payload.Serialized.Length;
            }
        }

        return -1;
    }
}
