using System.Diagnostics;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Diagnostics;

/// <summary>Traces that cross nodes whose process has no listener.</summary>
internal sealed class PropagatedTraceTests
{
    [Test]
    public async Task Nodes_without_listeners_should_forward_the_trace_of_their_caller()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(3);
        (ActivityTraceId Trace, ActivitySpanId Parent) seen = default;
        nodes[1].Handle(Methods.Echo, (value, _, token) =>
            nodes[1].CallAsync(nodes[2].Address, Methods.Echo, value, null, token));
        nodes[2].Handle(Methods.Echo, (value, _, _) =>
        {
            seen = (Activity.Current!.TraceId, Activity.Current.ParentSpanId);
            return ValueTask.FromResult(value);
        });

        using Activity request = new Activity("request").SetIdFormat(ActivityIdFormat.W3C).Start();
        await nodes[0].CallAsync(nodes[1].Address, Methods.Echo, 1, null, cluster.Token);

        Assert.That(seen, Is.EqualTo((request.TraceId, request.SpanId)));
    }

    [TestCase("")]
    [TestCase("01")]
    [TestCase("00-0af7651916cd43dd8448eb211c80319c")]
    [TestCase("00-00000000000000000000000000000000-b7ad6b7169203331-01")]
    [TestCase("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01-and-more")]
    public void Text_that_is_no_trace_should_start_none(string traceParent)
    {
        CallContext call = new(NodeId.None, default, default, "test.echo", null);

        Assert.That(Traces.StartHandler(call, traceParent, headers: null), Is.Null);
    }
}
