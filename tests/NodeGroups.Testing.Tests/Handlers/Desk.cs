using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Testing.Tests;

/// <summary>A scoped service that writes down what happens to it.</summary>
internal sealed class Desk(List<string> journal, TimeProvider time) : IAsyncDisposable
{
    private int _uses;
    private bool _isDisposed;

    public static RpcMethod<string, string> Ask { get; } = RpcMethod.Create<string, string>("ask");

    public static Topic<string> News { get; } = Topic.Create<string>("news");

    public static IServiceCollection AddTo(IHostApplicationBuilder host) => host.Services.AddSingleton<List<string>>([]).AddScoped<Desk>();

    /// <summary>Lets the application's start take so long, after its node has joined.</summary>
    public static void WarmUp(IHostApplicationBuilder host, double seconds) =>
        host.Services.AddHostedService(services => new SlowStart(services.GetRequiredService<TimeProvider>(), Seconds(seconds)));

    public static string[] JournalOf(TestHost host) => [.. host.Get<List<string>>().Where(static line => line != "disposed")];

    /// <summary>Writes a text down. "bad" throws, and "slow" takes three seconds.</summary>
    public async Task<string> WriteAsync(string text, CancellationToken stop)
    {
        journal.Add(text);
        if (text.StartsWith("slow", StringComparison.Ordinal))
        {
            await Task.Delay(Seconds(3), time, stop);
            journal.Add($"{text} done");
        }

        return text == "bad" ? throw new FormatException("It is no number.") : $"use {++_uses}";
    }

    public IEnumerable<string> ListLazily()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        yield return "row";
    }

    public async ValueTask DisposeAsync()
    {
        await Task.Yield();
        _isDisposed = true;
        journal.Add("disposed");
    }

    private sealed class SlowStart(TimeProvider time, TimeSpan duration) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.Delay(duration, time, cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
