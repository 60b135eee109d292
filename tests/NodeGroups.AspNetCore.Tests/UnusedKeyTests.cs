using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>An operator who sets a key believes that it protects the node.</summary>
[NonParallelizable]
public sealed class UnusedKeyTests
{
    [TearDown]
    public void RemoveVariable() => Environment.SetEnvironmentVariable("NODEGROUPS_KEY", null);

    [Test]
    public async Task Transport_without_tcp_with_a_key_only_in_the_environment_should_be_degraded_and_name_the_cure()
    {
        Environment.SetEnvironmentVariable("NODEGROUPS_KEY", ClusterSecurity.CreateKey());
        ServiceCollection services = new();
        services.AddLogging().AddNodeGroups(options => options.TransportFactory = new OwnFactory());
        services.AddHealthChecks().AddNodeGroups();
        await using ServiceProvider provider = services.BuildServiceProvider();
        await provider.StartNodeAsync();

        HealthReport report = await provider.GetRequiredService<HealthCheckService>().CheckHealthAsync();

        Assert.That(report.Entries["nodegroups-ready"].Status, Is.EqualTo(HealthStatus.Degraded));
        Assert.That(report.Entries["nodegroups-ready"].Description, Does.Contain("remove the environment variable"));
        Assert.That(report.Entries["nodegroups-live"].Status, Is.EqualTo(HealthStatus.Healthy));
    }

    private sealed class OwnFactory : ITransportFactory
    {
        public ValueTask<ITransport> OpenAsync(TransportContext context, CancellationToken cancellationToken) =>
            new InMemoryNetwork().OpenAsync(context, cancellationToken);
    }
}
