using System.Net;
using System.Net.Sockets;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace NodeGroups.Tests;

/// <summary>Skips a test where loopback has only 127.0.0.1, as on macOS.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class SeveralLoopbackAddressesAttribute : NUnitAttribute, IApplyToTest
{
    public void ApplyToTest(Test test)
    {
        try
        {
            using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(IPAddress.Parse("127.0.0.2"), 0));
        }
        catch (SocketException)
        {
            test.RunState = RunState.Skipped;
            test.Properties.Set(PropertyNames.SkipReason, "Loopback has only one address here.");
        }
    }
}
