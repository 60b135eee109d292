using System.Net.Sockets;
using NodeGroups;

namespace CustomTransportSample;

/// <summary>A listening socket, and the locked file that reserves its address.</summary>
internal sealed record Listener(NodeAddress Address, Socket Socket, FileStream Reservation) : IDisposable
{
    public void Dispose()
    {
        // Dispose the socket first. That deletes its file, which another node may own once the reservation ends.
        Socket.Dispose();
        Reservation.Dispose();
    }
}
