using Microsoft.Extensions.Logging.Testing;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests.Processes;

/// <summary>Exceptions of children that run in their parent's process.</summary>
internal sealed class InProcessExceptionTests
{
    private static readonly RpcMethod<string, string> s_fail = RpcMethod.Create<string, string>("test.fail");

    [Test]
    public async Task Child_with_a_logger_should_log_its_exception_only_there([Values] bool hasOwnLogger)
    {
        IOException failure = new();
        using FakeLoggers parentLog = new();
        using FakeLoggers ownLog = new();
        await using MemoryCluster cluster = new();
        Node parent = await cluster.StartAsync("parent", options => options.LoggerFactory = parentLog);
        Node? childNode = null;
        NodeHostOptions host = new()
        {
            Configure = hasOwnLogger ? options => options.LoggerFactory = ownLog : null,
            OnStart = (node, _) =>
            {
                childNode = (Node)node;
                node.Handle(s_fail, (_, _, _) => throw failure);
                return default;
            },
        };
        NodeProcess child = await parent.SpawnAsync(new() { Launcher = NodeLaunchers.InProcess(host) }, cluster.Token);

        await Assert.ThatAsync(
            async () => await parent.CallAsync(child.Member, s_fail, "", cluster.Token),
            Throws.InstanceOf<CallFailedException>());
        await child.StopAsync(cancellationToken: cluster.Token);
        await childNode!.FlushLogAsync();
        await parent.FlushLogAsync();

        Assert.That(Exceptions(hasOwnLogger ? ownLog : parentLog), Is.EqualTo([failure]));
        Assert.That(Exceptions(hasOwnLogger ? parentLog : ownLog), Is.Empty);
    }

    [Test]
    public async Task Failed_configuration_should_reach_the_caller_with_its_stack_trace()
    {
        await using MemoryCluster cluster = new();
        Node parent = await cluster.StartAsync("parent");
        NodeHostOptions host = new() { Configure = static _ => throw new IOException("no settings") };

        SpawnFailedException failure = Assert.ThrowsAsync<SpawnFailedException>(
            async () => await parent.SpawnAsync(new() { Launcher = NodeLaunchers.InProcess(host) }, cluster.Token))!;

        Assert.That(failure.InnerException?.StackTrace, Does.Contain(nameof(InProcessExceptionTests)));
    }

    [Test]
    public async Task Child_should_not_take_over_the_failures_of_its_parent()
    {
        IOException failure = new();
        using FakeLoggers parentLog = new();
        await using MemoryCluster cluster = new();
        Node parent = await cluster.StartAsync("parent", options => options.LoggerFactory = parentLog);
        using FakeLoggers childLog = new();
        NodeHostOptions host = new() { Configure = options => options.LoggerFactory = childLog };
        NodeProcess child = await parent.SpawnAsync(new() { Launcher = NodeLaunchers.InProcess(host) }, cluster.Token);
        await child.StopAsync(cancellationToken: cluster.Token);

        parent.Context.Loops.Report("a step", failure);
        await parent.FlushLogAsync();

        Assert.That(Exceptions(parentLog), Is.EqualTo([failure]));
    }

    private static IEnumerable<Exception> Exceptions(FakeLoggers log) =>
        log.Lines.GetSnapshot().Select(static (FakeLogRecord line) => line.Exception).OfType<Exception>();
}
