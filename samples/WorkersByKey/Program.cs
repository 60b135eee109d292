// Divides mailboxes among workers, and moves them when a worker comes or goes: docs/owners.md.
// Expected output:
//   Two workers read 8 mailboxes, each once.
//   A third has joined. They read 8 mailboxes, each once.
//   The first has stopped. The others read 8 mailboxes, each once.
using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NodeGroups;
using NodeGroups.Owners;

// With arguments, this process is one worker, as in production.
if (args.Length > 0)
{
    await CreateWorker(args).RunAsync();
    return;
}

// Without arguments, it shows three workers.
using IHost first = await StartWorkerAsync();
using IHost second = await StartWorkerAsync(seed: first);
Console.WriteLine($"Two workers read {await WaitForReadersAsync(first, second)}.");

using IHost third = await StartWorkerAsync(seed: first);
Console.WriteLine($"A third has joined. They read {await WaitForReadersAsync(first, second, third)}.");

await first.StopAsync();
Console.WriteLine($"The first has stopped. The others read {await WaitForReadersAsync(second, third)}.");
await Task.WhenAll(second.StopAsync(), third.StopAsync());

static IHost CreateWorker(string[] settings)
{
    HostApplicationBuilder builder = Host.CreateApplicationBuilder(settings);
    builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
    builder.Services.AddSingleton(TimeProvider.System);
    builder.Services.AddHostedService<MailWorker>();
    return builder.Build();
}

static async Task<IHost> StartWorkerAsync(IHost? seed = null)
{
    string[] seeds = seed is null ? [] : [$"NodeGroups:Seeds={seed.Services.GetRequiredService<INode>().Address}"];
    IHost worker = CreateWorker(["Logging:LogLevel:Default=Error", "NodeGroups:Listen=127.0.0.1:0", .. seeds]);
    await worker.StartAsync();
    return worker;
}

// Lets this demonstration wait until the mailboxes have moved. An application does not need it.
static async Task<string> WaitForReadersAsync(params IHost[] hosts)
{
    MailWorker[] workers =
        [.. hosts.SelectMany(host => host.Services.GetServices<IHostedService>().OfType<MailWorker>())];
    do
    {
        await Task.Delay(TimeSpan.FromSeconds(0.5));
    }
    while (!workers.SelectMany(worker => worker.Open.Keys).Order().SequenceEqual(MailWorker.Mailboxes));

    return $"{workers.Sum(worker => worker.Open.Count)} mailboxes, each once";
}

/// <summary>Reads this instance's share of the mailboxes.</summary>
internal sealed class MailWorker(INode node, TimeProvider time, ILogger<MailWorker> log) : BackgroundService
{
    public static readonly string[] Mailboxes =
        ["billing", "info", "jobs", "legal", "orders", "press", "sales", "support"];

    /// <summary>The mailboxes that this instance reads, and since when.</summary>
    public ConcurrentDictionary<string, DateTimeOffset> Open { get; } = new();

    // Two of three instances are more than half, so only one side of a network split reads on.
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        node.RunOwnedAsync("mail", Mailboxes, ReadAsync, new OwnerOptions { MinimumMembers = 2 }, stoppingToken);

    private async Task ReadAsync(string mailbox, CancellationToken stop)
    {
        log.LogInformation("Opening {Mailbox}.", mailbox);
        Open[mailbox] = time.GetUtcNow();
        try
        {
            using PeriodicTimer timer = new(TimeSpan.FromSeconds(1), time);
            while (await timer.WaitForNextTickAsync(stop))
            {
                // Fetch the new mail here, and pass the token on.
            }
        }
        finally
        {
            Open.TryRemove(mailbox, out _);
            log.LogInformation("Closed {Mailbox}.", mailbox);
        }
    }
}
