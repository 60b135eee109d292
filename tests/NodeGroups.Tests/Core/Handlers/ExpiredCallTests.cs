using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

/// <summary>A call has its place already, but no thread yet.</summary>
internal sealed class ExpiredCallTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(1);
    private static readonly Peer s_caller = new(new NodeId(2, 2), NodeAddress.Loopback(7));

    [TestCase(false, false, ExpectedResult = 1)]
    [TestCase(true, false, ExpectedResult = 0)]
    [TestCase(false, true, ExpectedResult = 0)]
    public async Task<int> Handler_should_run_only_while_its_caller_waits(bool isTimeOver, bool isGivenUp)
    {
        FakeTimeProvider time = new();
        await using MemoryCluster cluster = new();
        NodeContext context = (await cluster.StartAsync("n0", options => options.TimeProvider = time)).Context;
        int handled = 0;
        context.Dispatcher.Handlers.Add(new Handler<int, int>(
            Methods.Echo, (value, _, _) => ValueTask.FromResult(Interlocked.Increment(ref handled))));

        context.Dispatcher.Invoke(
            s_caller, new CallRequest(1, default, Methods.Echo.Name, s_timeout, string.Empty, "7"u8.ToArray()));
        if (isTimeOver)
        {
            time.Advance(s_timeout + TimeSpan.FromTicks(1));
        }

        if (isGivenUp)
        {
            context.Dispatcher.Cancel((s_caller.Id, 1));
        }

        context.Dispatcher.StartHeld();
        await context.Dispatcher.StopAsync().WaitAsync(cluster.Token);
        return handled;
    }
}
