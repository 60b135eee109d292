using System.Net.Sockets;
using NodeGroups;

namespace CustomTransportSample;

/// <summary>Maps addresses to files: the node <c>shop:1</c> listens at <c>shop-1.sock</c>.</summary>
internal sealed class SocketFolder(string folder)
{
    private const int FirstFreePort = 49_152;
    private const int PortAttempts = 100;

    public static Socket CreateSocket() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    public UnixDomainSocketEndPoint EndPointOf(NodeAddress address) => new(PathOf(address, "sock"));

    /// <summary>Listens at an address. Port 0 stands for any free one.</summary>
    public Listener Listen(NodeAddress address)
    {
        try
        {
            return address.Port == 0 ? BindAnyPort(address) : Bind(address);
        }
        catch (Exception exception) when (
            exception is SocketException or IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            throw new TransportException($"Cannot listen at {address} in {folder}: {exception.Message}", exception);
        }
    }

    private Listener BindAnyPort(NodeAddress address)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return Bind(address.WithPort(Random.Shared.Next(FirstFreePort, ushort.MaxValue)));
            }
            catch (SocketException exception)
                when (exception.SocketErrorCode == SocketError.AddressAlreadyInUse && attempt < PortAttempts)
            {
                // Another node has this port.
            }
        }
    }

    private Listener Bind(NodeAddress address)
    {
        FileStream reservation = Reserve(address);
        Listener listener = new(address, CreateSocket(), reservation);
        try
        {
            // A killed process leaves its socket file behind. This node holds the lock, so any such file is stale.
            File.Delete(PathOf(address, "sock"));
            listener.Socket.Bind(EndPointOf(address));
            listener.Socket.Listen();
            return listener;
        }
        catch
        {
            listener.Dispose();
            throw;
        }
    }

    private FileStream Reserve(NodeAddress address)
    {
        string path = PathOf(address, "lock");
        try
        {
            return new FileStream(
                path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose);
        }
        catch (IOException) when (File.Exists(path))
        {
            throw new SocketException((int)SocketError.AddressAlreadyInUse);
        }
    }

    private string PathOf(NodeAddress address, string extension) =>
        Path.Combine(folder, $"{Uri.EscapeDataString(address.Host)}-{address.Port}.{extension}");
}
