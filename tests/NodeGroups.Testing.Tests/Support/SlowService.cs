using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Testing.Tests;

/// <summary>A hosted service that prolongs its host's startup or shutdown.</summary>
internal sealed class SlowService(TimeProvider clock, TimeSpan startTime, TimeSpan stopTime) : IHostedService
{
    public static void Add(IHostApplicationBuilder host, TimeSpan startTime = default, TimeSpan stopTime = default) =>
        host.Services.AddHostedService(
            services => new SlowService(services.GetRequiredService<TimeProvider>(), startTime, stopTime));

    public Task StartAsync(CancellationToken cancellationToken) => Task.Delay(startTime, clock, cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken) => Task.Delay(stopTime, clock, cancellationToken);
}
