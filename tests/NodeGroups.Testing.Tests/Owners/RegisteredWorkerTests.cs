using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Testing.Tests;

/// <summary>A worker that runs on one instance, and is a service of the container, too.</summary>
internal sealed class RegisteredWorkerTests
{
    [TestCase("none", 0)]
    [TestCase("itself", 1)]
    [TestCase("interface", 1)]
    [TestCase("factory", 1)]
    [TestCase("keyed", 1)]
    public Task Start_should_warn_that_the_object_of_the_container_never_runs(string registration, int warnings) =>
        TestCluster.RunAsync(1, (registration, warnings), static async (cluster, given) =>
        {
            await cluster.StartAsync("web", host =>
            {
                IServiceCollection services = host.Services.AddHostedServiceOnOne<Mailer>("mail");
                _ = given.registration switch
                {
                    "itself" => services.AddSingleton<Mailer>(),
                    "interface" => services.AddSingleton<IDisposable, Mailer>(),
                    "factory" => services.AddSingleton<IDisposable, Mailer>(static _ => new Mailer()),
                    "keyed" => services.AddKeyedSingleton<IDisposable, Mailer>("mail"),
                    _ => services,
                };
            });

            Assert.That(cluster.FindEvents(EventIds.AlsoInContainer), Has.Exactly(given.warnings).Contains("'mail'"));
        });

    private sealed class Mailer : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
