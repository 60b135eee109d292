using System.Net;
using System.Net.Sockets;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

internal sealed class TcpOptionsTests
{
    [Test]
    public void Options_that_the_system_does_not_know_should_be_passed_over()
    {
        // A socket for datagrams refuses the options of TCP, with the error by which a system refuses unknown ones.
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        Assert.That(
            () => socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3),
            Throws.InstanceOf<SocketException>());
        Assert.That(() => TcpOptions.Set(socket), Throws.Nothing);
    }

    [Test]
    public void Connections_should_send_at_once_and_be_watched()
    {
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        TcpOptions.Set(socket);
        Assert.That(socket.NoDelay, Is.True);
        Assert.That(socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive), Is.Not.EqualTo(0));
        Assert.That(
            socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime), Is.EqualTo(15));
    }

    [Test]
    [Platform("Linux")]
    public void Connections_should_not_keep_bytes_that_no_peer_acknowledges()
    {
        const int UserTimeout = 18;
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        TcpOptions.Set(socket);
        byte[] milliseconds = new byte[sizeof(int)];
        socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, UserTimeout, milliseconds);
        Assert.That(BitConverter.ToInt32(milliseconds), Is.EqualTo(30_000));
    }

    [Test]
    [Platform("Linux")]
    public void Socket_should_take_few_unsent_bytes_so_that_probes_overtake_the_rest()
    {
        const int NotSentLowWater = 25;
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        byte[] bytes = new byte[sizeof(int)];

        TcpOptions.Set(socket);

        socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, NotSentLowWater, bytes);
        Assert.That(BitConverter.ToInt32(bytes), Is.EqualTo(32 << 10));
    }

    [Test]
    [Platform("Linux")]
    public void Connections_should_repeat_bytes_soon_on_every_system_that_can()
    {
        const int LongestPause = 44;
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        TcpOptions.Set(socket);
        byte[] milliseconds = new byte[sizeof(int)];
        try
        {
            socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, LongestPause, milliseconds);
        }
        catch (SocketException)
        {
            Assert.Ignore("This Linux is older than 6.15.");
        }

        Assert.That(BitConverter.ToInt32(milliseconds), Is.EqualTo(2000));
    }

    [TestCase("127.0.0.1", true, 1)]
    [TestCase("::1", true, 1)]
    [TestCase("192.0.2.1", true, 0)]
    [TestCase("127.0.0.1", false, 0)]
    public void Refused_dial_of_this_machine_should_not_be_repeated_by_windows(string host, bool isWindows, int wishes)
    {
        List<byte[]> values = [];
        TcpOptions.SetForDial(IPAddress.Parse(host), isWindows, (code, value) =>
        {
            Assert.That((uint)code, Is.EqualTo(0x98000011));
            values.Add(value);
            throw new SocketException((int)SocketError.OperationNotSupported);
        });
        Assert.That(values, Is.EqualTo(Enumerable.Repeat(new byte[] { 0xFF, 0xFF, 0xFE, 0 }, wishes)));
    }
}
