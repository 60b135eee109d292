using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Testing.Tests;

/// <summary>The small applications of the scenarios.</summary>
internal static class Applications
{
    /// <summary>Adds a <see cref="Ticker"/> and a <see cref="Mailbox"/>.</summary>
    public static void Usual(IHostApplicationBuilder host)
    {
        Mailbox mailbox = new();
        host.Services.AddHostedService<Ticker>().AddSingleton(mailbox).AddNodeGroups(
            options => options.Handle(Mailbox.Post, (text, _, _) => mailbox.ReceiveAsync(text)));
    }

    /// <summary>Returns the usual application with a service that does something when it starts or stops.</summary>
    public static Action<IHostApplicationBuilder> With(
        Func<TimeProvider, CancellationToken, Task>? start = null,
        Func<TimeProvider, CancellationToken, Task>? stop = null,
        TimeSpan? shutdownTimeout = null) => host =>
    {
        Usual(host);
        host.Services.AddHostedService(services => new Steps(services.GetRequiredService<TimeProvider>(), start, stop));
        host.Services.Configure<HostOptions>(
            options => options.ShutdownTimeout = shutdownTimeout ?? options.ShutdownTimeout);
    };

    /// <summary>Returns an application with one background service.</summary>
    public static Action<IHostApplicationBuilder> Running(Func<TimeProvider, Task> work) => host =>
        host.Services.AddHostedService(services => new Worker(services.GetRequiredService<TimeProvider>(), work));

    private sealed class Steps(
        TimeProvider clock,
        Func<TimeProvider, CancellationToken, Task>? start,
        Func<TimeProvider, CancellationToken, Task>? stop) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) =>
            start?.Invoke(clock, cancellationToken) ?? Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) =>
            stop?.Invoke(clock, cancellationToken) ?? Task.CompletedTask;
    }

    private sealed class Worker(TimeProvider clock, Func<TimeProvider, Task> work) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => work(clock);
    }
}
