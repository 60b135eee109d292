using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests.Processes;

/// <summary>A parent reports the code with which its child has exited by itself.</summary>
[Category("Slow")]
internal sealed class ChildExitCodeTests
{
    private static readonly TimeSpan s_grace = TimeSpan.FromMinutes(2);

    [Test]
    public async Task Stop_should_report_the_exit_code([Values(0, 42)] int exitCode)
    {
        using ExpectedLine line = new("stopped with exit code");
        await using SpawnFixture fixture = new();
        (_, NodeProcess child) = await SpawnAsync(fixture, line, exitCode);

        NodeStopResult result = await child.StopAsync(s_grace, fixture.Token);

        Assert.That(result, Is.EqualTo(new NodeStopResult(exitCode, Forced: false)));
        Assert.That(result.IsGraceful, Is.EqualTo(exitCode == NodeExitCode.Success));
        Assert.That(await child.Exited, Is.EqualTo(exitCode));
        Assert.That(await ReadLoggedCodeAsync(line, 1502, fixture.Token), Is.EqualTo($"{exitCode}"));
    }

    [Test]
    public async Task Child_that_has_exited_before_its_stop_should_keep_its_exit_code()
    {
        const int ExitCode = 43;
        using ExpectedLine line = new("exited unexpectedly");
        await using SpawnFixture fixture = new();
        (Node parent, NodeProcess child) = await SpawnAsync(fixture, line, ExitCode);

        await Assert.ThatAsync(
            async () => await parent.CallAsync(child.Member, ChildMethods.Exit, "", cancellationToken: fixture.Token),
            Throws.InstanceOf<CallFailedException>());

        Assert.That(await child.Exited.WaitAsync(fixture.Token), Is.EqualTo(ExitCode));
        Assert.That(await ReadLoggedCodeAsync(line, 1504, fixture.Token), Is.EqualTo($"{ExitCode}"));
        Assert.That(
            await child.StopAsync(s_grace, fixture.Token), Is.EqualTo(new NodeStopResult(ExitCode, Forced: false)));
    }

    private static async Task<(Node Parent, NodeProcess Child)> SpawnAsync(
        SpawnFixture fixture, ExpectedLine line, int exitCode)
    {
        Node parent = await fixture.StartAsync(configure: options => options.LoggerFactory = line.Loggers);
        return (parent, await parent.SpawnAsync(SpawnFixture.Child("exit-code", $"{exitCode}"), fixture.Token));
    }

    private static async Task<string?> ReadLoggedCodeAsync(
        ExpectedLine line, int eventId, CancellationToken cancellationToken)
    {
        await line.WrittenAsync(cancellationToken);
        return line.Loggers.Lines.GetSnapshot().Single(one => one.Id.Id == eventId).GetStructuredStateValue("ExitCode");
    }
}
