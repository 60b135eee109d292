using System.Diagnostics;

namespace NodeGroups.Tests.Processes;

/// <summary>Parents that have inherited settings under which the system does not report the end of a child.</summary>
[Platform("Linux", Reason = "Elsewhere env cannot do that.")]
[Category("Slow")]
internal sealed class ChildSignalTests
{
    [TestCase("--ignore-signal=CHLD", false)]
    [TestCase("--ignore-signal=CHLD", true)]
    [TestCase("--block-signal=CHLD", false)]
    public async Task Parent_should_stop_its_child_whatever_signals_it_has_inherited(string setting, bool inTerminal)
    {
        await using SpawnFixture fixture = new();
        string[] command = ["env", setting, SpawnFixture.ChildFile, "parent", "until-stopped"];
        using Process parent = inTerminal
            ? Process.Start("script", ["-qec", string.Join(' ', command), "/dev/null"])
            : Process.Start(command[0], command[1..]);
        try
        {
            await parent.WaitForExitAsync(fixture.Token);
            Assert.That(parent.ExitCode, Is.Zero);
        }
        finally
        {
            parent.Kill();
        }
    }
}
