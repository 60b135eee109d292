using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;

namespace NodeGroups.Scenarios.Tests;

/// <summary>The harness runs the children of all tests, and must leave none behind.</summary>
[CancelAfter(120_000)]
internal sealed class RunningProgramTests
{
    private const string PrintIdAndStop = "echo $$; kill -STOP $$";

    private static CancellationToken Token => TestContext.CurrentContext.CancellationToken;

    [Test]
    public void Disposal_should_return_when_the_child_has_ended()
    {
        using Process child = OwnedProcess.Launch(Child.File, []);
        using Process observer = Process.GetProcessById(child.Id);

        child.Dispose();

        Assert.That(observer.HasExited);
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "It needs a shell and signals.")]
    public async Task Disposal_should_end_a_stopped_child_and_a_grandchild_without_an_environment()
    {
        using RunningProgram program = StartShell($"env -i /bin/sh -c '{PrintIdAndStop}' & wait");
        int grandchild = await ReadIdAsync(program);
        program.Freeze();

        program.Dispose();

        await Child.WaitUntilGoneAsync(grandchild, Token);
    }

    [Test]
    [Platform("Linux", Reason = "Orphans are found in /proc.")]
    public async Task Disposal_should_end_its_own_orphan_and_spare_another_program()
    {
        using RunningProgram program = StartShell($"/bin/sh -c '{PrintIdAndStop}' &");
        using RunningProgram other = StartShell("cat");
        int orphan = await ReadIdAsync(program);
        await program.Process.WaitForExitAsync(Token);
        Assert.That($"/proc/{orphan}", Does.Exist);

        program.Dispose();

        await Child.WaitUntilGoneAsync(orphan, Token);
        other.Input.Close();
        Assert.That(await other.WaitForExitAsync(Token), Is.Zero);
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "It needs a shell.")]
    public async Task Program_should_keep_the_lines_that_a_wait_has_skipped()
    {
        using RunningProgram program = StartShell("echo one; echo two; read word; echo $word; exit 3");

        Assert.That(await program.WaitForLineAsync(line => line == "two", Token), Is.EqualTo("two"));
        await program.Input.WriteLineAsync("three");
        Assert.That(await program.ReadLineAsync(Token), Is.EqualTo("three"));
        Assert.That(await program.ReadLineAsync(Token), Is.Null);
        Assert.That(await program.WaitForExitAsync(Token), Is.EqualTo(3));
        Assert.That(program.Lines, Is.EqualTo(new[] { "one", "two", "three" }));
    }

    private static RunningProgram StartShell(string script) => new(new ProcessStartInfo("/bin/sh", ["-c", script]));

    private static async Task<int> ReadIdAsync(RunningProgram program) =>
        int.Parse((await program.ReadLineAsync(Token))!, CultureInfo.InvariantCulture);
}
