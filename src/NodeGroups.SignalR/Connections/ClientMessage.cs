using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.SignalR;

/// <summary>A serialized message that the queues of many clients share. Immutable.</summary>
internal sealed class ClientMessage(SerializedMessage[] payloads)
{
    public SerializedHubMessage Serialized { get; } = new(payloads);

    /// <returns>Its size in a protocol; -1 if its sender lacks that.</returns>
    public int SizeIn(string protocol)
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
