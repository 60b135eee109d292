using System.Text.Json;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests.Processes;

/// <summary>Children of a secured node.</summary>
[NonParallelizable]
[Category("Slow")]
internal sealed class SecuredChildTests
{
    /// <summary>As an application's configuration is called in the environment.</summary>
    private const string Variable = "SecuredChildTests__Security__Key";

    [TearDown]
    public void RemoveVariables()
    {
        Environment.SetEnvironmentVariable(Variable, null);
        Environment.SetEnvironmentVariable("NODEGROUPS_KEY", null);
    }

    [Test]
    public async Task Child_of_a_wrapper_should_get_the_key_of_the_environment()
    {
        Environment.SetEnvironmentVariable("NODEGROUPS_KEY", ClusterSecurity.CreateKey());
        await using SpawnFixture fixture = new();
        Node parent = await fixture.StartAsync(configure: static options =>
            options.TransportFactory = new Transport.WrappingTransport(TcpTransportFactory.Instance));

        await parent.SpawnAsync(SpawnFixture.Child("serve", "warm"), fixture.Token);

        Assert.That(parent.GetStatus().MemberKeys.Keys.Single(), Does.Match("^[0-9a-f]{8}$"));
    }

    [Test]
    public async Task Child_should_get_the_key_from_its_parent_and_show_it_nowhere()
    {
        string key = ClusterSecurity.CreateKey();
        Environment.SetEnvironmentVariable(Variable, key);
        using FakeLoggers logs = new();
        await using SpawnFixture fixture = new();
        Node parent = await fixture.StartAsync(configure: options =>
        {
            options.Security = ClusterSecurity.FromKey(key);
            options.LoggerFactory = logs;
        });

        NodeProcess child = await parent.SpawnAsync(SpawnFixture.Child("serve", "warm"), fixture.Token);
        string text =
            await parent.CallAsync(child.Member, ChildMethods.Echo, "hello", cancellationToken: fixture.Token);
        NodeStatus status = (await parent.All.GetStatusAsync(fixture.Token)).Members.Single(one => one.Id == child.Id);
        await parent.FlushLogAsync();

        string secret = key["ngkey1_".Length..];
        Assert.That(text, Does.EndWith("hello warm"));
        Assert.That(status.MemberKeys.Keys.Single(), Does.Match("^[0-9a-f]{8}$"));
        Assert.That(string.Join('\n', logs.Lines.GetSnapshot().Select(line => line.Message)), Does.Not.Contain(secret));
        Assert.That($"{JsonSerializer.Serialize(status)} {status} {child} {parent}", Does.Not.Contain(secret));
        if (OperatingSystem.IsLinux())
        {
            Assert.That(File.ReadAllText($"/proc/{child.ProcessId}/cmdline"), Does.Not.Contain(secret));
            Assert.That(File.ReadAllText($"/proc/{child.ProcessId}/environ"), Does.Not.Contain(secret));
        }
    }
}
