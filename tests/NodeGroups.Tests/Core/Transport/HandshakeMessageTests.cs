using System.Buffers.Binary;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

[NonParallelizable]
internal sealed class HandshakeMessageTests
{
    [Test]
    public void Extensions_should_cost_nothing_each()
    {
        const int Count = 1000;
        HandshakeMessage hello = new(HandshakeKind.Hello, 1, 1)
        {
            ClusterId = "default",
            NodeId = new NodeId(3, 4),
            Host = "10.0.0.5",
            Port = 7400,
        };
        byte[] plain = hello.Encode()[HandshakeMessage.HeaderSize..];
        byte[] body = new byte[plain.Length + (4 * Count)];
        plain.CopyTo(body, 0);
        BinaryPrimitives.WriteUInt16LittleEndian(body.AsSpan(plain.Length - 2), Count);
        for (int i = 0; i < Count; i++)
        {
            // The question whose node listens, without content.
            body[plain.Length + (4 * i)] = 2;
        }

        Assert.That(hello.WithBody(body)?.IsIdentityQuery, Is.True);
        long before = GC.GetAllocatedBytesForCurrentThread();
        hello.WithBody(body);
        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(1024));
    }
}
