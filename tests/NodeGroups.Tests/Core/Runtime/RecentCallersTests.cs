using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

/// <summary>A node that ends asks who has called it lately, so that no call on its way is lost.</summary>
internal sealed class RecentCallersTests
{
    private const int Limit = 4096;

    [Test]
    public async Task Caller_should_be_remembered_when_many_others_have_called_before()
    {
        FakeTimeProvider time = new();
        await using MemoryCluster cluster = new();
        NodeContext context = (await cluster.StartAsync("n0", options => options.TimeProvider = time)).Context;
        for (int i = 0; i < Limit; i++)
        {
            context.Arrivals.Record(Caller(i), Methods.Echo.Name);
        }

        time.Advance(TimeSpan.FromSeconds(2));
        context.Runtime.CatchUp();
        context.Arrivals.Record(Caller(Limit), Methods.Echo.Name);

        Assert.That(context.Arrivals.Recent, Is.EqualTo(new[] { Caller(Limit) }));
    }

    private static Peer Caller(int number) => new(new NodeId(2, (ulong)number), NodeAddress.Loopback(7));
}
