using System.Net.Sockets;
using NodeGroups;

namespace CustomTransportSample;

/// <summary>A listening socket, and the locked file that reserves its address.</summary>
internal sealed record Listener(NodeAddress Address, Socket Socket, FileStream Reservation) : IDisposable
{
    public void Dispose()
    {
        // This deletes the socket's file, which a successor may own as soon as the reservation ends.
        Socket.Dispose();
        Reservation.Dispose();
    }
}
