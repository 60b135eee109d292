namespace NodeGroups.Tests.Processes;

/// <summary>A failed spawn reports how far a child came that ended by itself.</summary>
[Category("Slow")]
internal sealed class EarlyEndTests
{
    [Test]
    public async Task Host_that_ends_early_should_not_be_taken_for_another_program()
    {
        string message = await FailAsync(SpawnFixture.Child("exit"));
        Assert.That(message, Does.Contain("exited before it was ready. Exit code 9"));
    }

    [Test]
    public async Task Host_that_crashes_at_once_should_not_be_taken_for_another_program()
    {
        string message = await FailAsync(SpawnFixture.Misbehaving("crash"));
        Assert.That(message, Does.Contain("crashed before it reached NodeHost.RunAsync. Exit code"));
        Assert.That(message, Does.Contain("InvalidOperationException: no stock"));
    }

    [Test]
    public async Task Bad_name_should_be_refused_with_the_rule_before_anything_is_started()
    {
        await using SpawnFixture fixture = new();
        Node parent = await fixture.StartAsync();
        Assert.That(
            async () => await parent.SpawnAsync(new NodeProcessOptions { Name = "my worker" }, fixture.Token),
            Throws.ArgumentException.With.Message.Contains("ASCII letters").And.Message.Contains("not 'my worker'"));
    }

    private static async Task<string> FailAsync(NodeProcessOptions options)
    {
        await using SpawnFixture fixture = new();
        Node parent = await fixture.StartAsync();
        SpawnFailedException? failure = Assert.ThrowsAsync<SpawnFailedException>(
            async () => await parent.SpawnAsync(options, fixture.Token));
        Assert.That(failure!.Failure, Is.EqualTo(SpawnFailure.ExitedEarly));
        return failure.Message;
    }
}
