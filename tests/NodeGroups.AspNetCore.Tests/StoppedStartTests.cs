using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Ctrl-C while an application waits for its seed nodes.</summary>
internal sealed class StoppedStartTests
{
    [Test]
    public async Task Application_should_end_without_an_exception_and_without_starting_its_work(
        [Values] bool sharesSettings, [Values] bool hasCache, [Values] bool startsConcurrently)
    {
        using Witness witness = new();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders().AddProvider(witness);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.Configure<HostOptions>(options => options.ServicesStartConcurrently = startsConcurrently);
        if (sharesSettings)
        {
            builder.AddSharedConfiguration("Limits");
        }

        if (hasCache)
        {
            builder.Services.AddNodeGroupsDistributedCache();
        }

        builder.Services.AddHostedService(_ => witness).AddNodeGroups(options =>
        {
            options.TransportFactory = new InMemoryNetwork();
            options.Seeds.Add(new NodeAddress("nobody", 1));
        });
        WebApplication application = builder.Build();
        Task running = application.RunAsync();
        await Task.WhenAny(running, witness.NodeListens.Task);

        application.Lifetime.StopApplication();
        await running;

        Assert.That(witness.Events, Is.Empty);
    }

    /// <summary>Records logged exceptions, and its own start and stop as a service.</summary>
    private sealed class Witness : IHostedService, ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> Events { get; } = [];

        public TaskCompletionSource NodeListens { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task StartAsync(CancellationToken cancellationToken) => RecordAsync("started");

        public Task StopAsync(CancellationToken cancellationToken) => RecordAsync("stopped");

        public ILogger CreateLogger(string categoryName) => this;

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (exception is not null)
            {
                Events.Enqueue(exception.ToString());
            }
            else if (eventId.Id == 1000)
            {
                NodeListens.TrySetResult();
            }
        }

        public void Dispose()
        {
        }

        private Task RecordAsync(string step)
        {
            Events.Enqueue(step);
            return Task.CompletedTask;
        }
    }
}
