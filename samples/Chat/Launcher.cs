using System.Collections.Concurrent;

namespace Launching;

/// <summary>Starts, kills and replaces three instances, as a platform does. The other web samples use it, too.</summary>
/// <param name="settings">Further arguments for each instance.</param>
internal sealed class Launcher(params string[] settings) : IAsyncDisposable
{
    private static readonly string[] s_names = ["web-1", "web-2", "web-3"];

    private readonly ConcurrentDictionary<string, InstanceProcess> _instances = new();

    /// <summary>Gets the instances. One that does not run has no address.</summary>
    public IEnumerable<(string Name, string? Url)> Instances => s_names.Select(name => (name, FindRunning(name)?.Url));

    /// <summary>Prepares the application that browsers open.</summary>
    public static WebApplicationBuilder CreateFront(string[] args)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(
            new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddFilter("Yarp", LogLevel.Error);

        // YARP brings data protection along, which warns when it creates a user's first key. The front protects nothing with it.
        builder.Logging.AddFilter("Microsoft.AspNetCore.DataProtection", LogLevel.Error);
        builder.WebHost.UseUrls(builder.Configuration["urls"] ?? "http://127.0.0.1:0");
        return builder;
    }

    public async Task RunAsync(WebApplication front)
    {
        await ReplaceAllAsync();
        front.MapGet("/instances", () => Instances.Select(instance => new { instance.Name, instance.Url }));
        await front.StartAsync();
        Console.WriteLine($"Open {front.Urls.First()} in two windows.");
        Console.WriteLine("Enter 1, 2 or 3 to kill that instance, and again to start it anew. Enter d to replace all. Ctrl+C ends.");

        while ((await ReadLineAsync(front.Lifetime.ApplicationStopping))?.Trim() is { } line)
        {
            await (line == "d" ? ReplaceAllAsync() : KillOrStartAsync($"web-{line}"));
        }

        // Open WebSockets would keep a proxy from stopping.
        await front.StopAsync(TimeSpan.FromSeconds(1));
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_instances.Values.Select(instance => instance.DisposeAsync().AsTask()));

    /// <returns>Null at the end of the input, or when the program stops.</returns>
    private static async Task<string?> ReadLineAsync(CancellationToken stopping)
    {
        try
        {
            return await Task.Run(Console.ReadLine, stopping).WaitAsync(stopping);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private async Task ReplaceAllAsync()
    {
        foreach (string name in s_names)
        {
            await StartAsync(name);
        }
    }

    private InstanceProcess? FindRunning(string name) =>
        _instances.GetValueOrDefault(name) is { IsRunning: true } instance ? instance : null;

    private async Task KillOrStartAsync(string name)
    {
        if (!s_names.Contains(name))
        {
            Console.WriteLine("Enter 1, 2, 3 or d.");
        }
        else if (FindRunning(name) is { } instance)
        {
            await instance.KillAsync();
            Console.WriteLine($"{name} was killed");
        }
        else
        {
            await StartAsync(name);
        }
    }

    private async Task StartAsync(string name)
    {
        InstanceProcess? old = _instances.GetValueOrDefault(name);
        IEnumerable<string> seeds = s_names.Select(other => FindRunning(other)?.NodeAddress).OfType<string>();
        InstanceProcess instance = _instances[name] = await InstanceProcess.StartAsync(name, seeds, settings);
        if (old is not null)
        {
            await old.DisposeAsync();
        }

        Console.WriteLine($"{name} runs as process {instance.Id}");
    }
}
