using Microsoft.Extensions.Hosting;

namespace NodeGroups.Deployment.Tests;

/// <summary>The unit agrees with itself and with the program. <see cref="ShopTests"/> runs its settings.</summary>
public sealed class SystemdTests
{
    [Test]
    public void Stop_should_have_the_time_that_it_may_take() => Assert.That(
        TimeSpan.FromSeconds(int.Parse(SystemdUnit.Find("TimeoutStopSec").Single())),
        Is.AtLeast(new HostOptions().ShutdownTimeout + TimeSpan.FromSeconds(10)));

    [Test]
    public void Wrong_setting_should_cause_no_restart() =>
        Assert.That(SystemdUnit.Find("RestartPreventExitStatus").Select(int.Parse), Is.EqualTo([NodeExitCode.Usage]));

    [Test]
    public void Every_folder_should_be_in_the_only_one_that_the_service_may_write() => Assert.That(
        SystemdUnit.Find("Environment").Where(variable => variable.Contains("Folder=", StringComparison.Ordinal)),
        Has.Exactly(3).Items.And.All.Contain($"=%S/{SystemdUnit.Find("StateDirectory").Single()}/"));
}
