using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests.Processes;

/// <summary>Exceptions that a child process catches, and what its parent logs about them.</summary>
[Category("Slow")]
internal sealed class ChildExceptionTests
{
    private const int SpawnFailed = 1501;
    private const int Ended = 1504;
    private const int ChildWarning = 1512;

    private static readonly RpcMethod<string, string> s_fail = RpcMethod.Create<string, string>("test.fail");

    [Test]
    public async Task Parent_should_log_the_exception_of_a_handler_as_a_warning([Values] bool isGossiped)
    {
        using ExpectedLine line = new("logged warning 1300");
        await using SpawnFixture fixture = new();
        Node parent = await fixture.StartAsync(configure: options => options.LoggerFactory = line.Loggers);
        NodeProcess child = await parent.SpawnAsync(
            SpawnFixture.Child("faulty") with { Output = static _ => { } }, fixture.Token);

        if (isGossiped)
        {
            await parent.All.GossipCallAsync(s_fail, "no stock", fixture.Token);
        }
        else
        {
            await FailAsync(parent, child, s_fail, fixture.Token);
        }

        await line.WrittenAsync(fixture.Token);
        FakeLogRecord record = line.Loggers.Lines.GetSnapshot().Single(static one => one.Id.Id == ChildWarning);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(record.Level, Is.EqualTo(LogLevel.Warning));
            Assert.That(record.Message, Does.Contain(child.Name).And.Contain("test.fail"));
            Assert.That(
                record.Exception?.ToString(),
                Does.StartWith("System.InvalidOperationException: no stock")
                    .And.Contain("IOException: no disk").And.Contain("at TestChild.FaultyCode."));
        }
    }

    [Test]
    public async Task Parent_should_log_the_count_of_exceptions_that_a_child_suppressed()
    {
        using ExpectedLine line = new("logged warning 1301");
        await using SpawnFixture fixture = new();
        Node parent = await fixture.StartAsync(configure: options => options.LoggerFactory = line.Loggers);
        NodeProcess child = await parent.SpawnAsync(SpawnFixture.Child("faulty"), fixture.Token);

        await Task.WhenAll(Enumerable.Range(0, 500).Select(_ => FailAsync(parent, child, s_fail, fixture.Token)));

        await line.WrittenAsync(fixture.Token);
        Assert.That(line.Loggers.Lines.GetSnapshot().Count(static one => one.Exception is not null), Is.LessThan(500));
    }

    [Test]
    public async Task Exit_should_not_be_explained_by_an_earlier_exception()
    {
        using AwaitedLog log = new();
        await using SpawnFixture fixture = new();
        Node parent = await fixture.StartAsync(configure: options => options.LoggerFactory = log);
        NodeProcess child = await parent.SpawnAsync(SpawnFixture.Child("faulty"), fixture.Token);
        await FailAsync(parent, child, s_fail, fixture.Token);
        await log.FirstAsync(ChildWarning);

        await FailAsync(parent, child, ChildMethods.Exit, fixture.Token);

        Assert.That((await log.FirstAsync(Ended)).Message, Does.EndWith("exit code 43. Its last output: none"));
    }

    [Test]
    public async Task Failed_start_action_should_reach_the_caller_and_the_log_with_its_stack_trace()
    {
        using AwaitedLog log = new();
        await using SpawnFixture fixture = new();
        Node parent = await fixture.StartAsync(configure: options => options.LoggerFactory = log);

        SpawnFailedException failure = Assert.ThrowsAsync<SpawnFailedException>(
            async () => await parent.SpawnAsync(SpawnFixture.Child("throw", "no stock"), fixture.Token))!;

        Assert.That(failure.InnerException?.ToString(), Does.Contain("no stock").And.Contain("at TestChild."));
        Assert.That((await log.FirstAsync(SpawnFailed)).Exception, Is.SameAs(failure.InnerException));
    }

    private static Task FailAsync(
        Node parent, NodeProcess child, RpcMethod<string, string> method, CancellationToken cancellationToken) =>
        Assert.ThatAsync(
            async () => await parent.CallAsync(child.Member, method, "no stock", cancellationToken),
            Throws.InstanceOf<CallFailedException>());
}
