namespace NodeGroups.Tests.Processes;

/// <summary>Options of a spawn that the system would cut or change.</summary>
internal sealed class SpawnOptionTests
{
    private static readonly TestCaseData<NodeProcessOptions, string>[] s_refused =
    [
        new(new() { Arguments = ["a", "b\0c"] }, "Arguments[1]"),
        new(new() { Arguments = ["a\ud83d"] }, "Arguments[0]"),
        new(new() { StartArgument = "\ude00a" }, "StartArgument"),
        new(new() { FileName = "program\0x" }, "FileName"),
        new(new() { WorkingDirectory = "/tmp\0x" }, "WorkingDirectory"),
        new(With("KEY", "a\0b"), "Environment[\"KEY\"]"),
        new(With("KEY", "a\ud83d"), "Environment[\"KEY\"]"),
        new(With("A\ud83d", "c"), "Environment[\"A\ud83d\"]"),
        new(With("A=B", "c"), "Environment[\"A=B\"]"),
        new(With("A\0B", "c"), "Environment[\"A\ufffdB\"]"),
        new(With(string.Empty, "c"), "Environment[\"\"]"),
        new(With("A=B", null), "Environment[\"A=B\"]"),
    ];

    [TestCaseSource(nameof(s_refused))]
    public async Task Text_that_the_system_would_change_should_be_refused_by_name(
        NodeProcessOptions options, string name)
    {
        await using SpawnFixture fixture = new();
        Node parent = await fixture.StartWithAsync(NodeLaunchers.InProcess());
        ArgumentException? refusal = Assert.ThrowsAsync<ArgumentException>(
            async () => await parent.SpawnAsync(options, fixture.Token));
        Assert.That(refusal!.ParamName, Is.EqualTo(name));
        Assert.That(refusal.Message, Does.StartWith($"NodeProcessOptions.{name} must "));
    }

    private static NodeProcessOptions With(string name, string? value) =>
        new() { Environment = new Dictionary<string, string?> { [name] = value } };
}
