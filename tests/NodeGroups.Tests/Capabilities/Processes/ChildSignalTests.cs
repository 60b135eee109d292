using System.Diagnostics;
using NodeGroups.Harness;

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
            ? OwnedProcess.Launch("script", ["-qec", string.Join(' ', command), "/dev/null"])
            : OwnedProcess.Launch(command[0], command[1..]);
        await parent.WaitForExitAsync(fixture.Token);
        Assert.That(parent.ExitCode, Is.Zero);
    }
}
