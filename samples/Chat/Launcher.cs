using System.Collections.Concurrent;

namespace Chat;

/// <summary>Starts and kills the instances, and serves the page with their addresses. No chat message passes through
/// it.</summary>
internal sealed class Launcher : IAsyncDisposable
{
    private static readonly string[] s_names = ["web-1", "web-2", "web-3"];

    private readonly ConcurrentDictionary<string, InstanceProcess> _instances = new();

    public static async Task RunAsync(string[] args)
    {
        await using Launcher launcher = new();
        foreach (string name in s_names)
        {
            await launcher.StartAsync(name);
        }

        await using WebApplication page = launcher.CreatePage(args);
        await page.StartAsync();
        Console.WriteLine($"Open {page.Urls.First()} in two windows.");
        Console.WriteLine("Enter 1, 2 or 3 to kill that instance, and again to start it anew. Ctrl+C ends.");

        while (await ReadLineAsync(page.Lifetime.ApplicationStopping) is { } line)
        {
            await launcher.KillOrStartAsync($"web-{line.Trim()}");
        }

        await page.StopAsync();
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

    private WebApplication CreatePage(string[] args)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(
            new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.WebHost.UseUrls(builder.Configuration["urls"] ?? "http://127.0.0.1:0");

        WebApplication page = builder.Build();
        page.UseFileServer();
        page.MapGet("/instances", () => s_names.Select(name => new { Name = name, FindRunning(name)?.Url }));
        return page;
    }

    private InstanceProcess? FindRunning(string name) =>
        _instances.GetValueOrDefault(name) is { IsRunning: true } instance ? instance : null;

    private async Task KillOrStartAsync(string name)
    {
        if (!s_names.Contains(name))
        {
            Console.WriteLine("Enter 1, 2 or 3.");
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
        if (_instances.TryRemove(name, out InstanceProcess? ended))
        {
            await ended.DisposeAsync();
        }

        IEnumerable<string> seeds = s_names.Select(other => FindRunning(other)?.NodeAddress).OfType<string>();
        InstanceProcess instance = _instances[name] = await InstanceProcess.StartAsync(name, seeds);
        Console.WriteLine($"{name} runs as process {instance.Id}");
    }
}
