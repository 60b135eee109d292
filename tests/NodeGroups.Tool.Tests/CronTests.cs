using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups.Tool.Tests;

/// <summary>The tool's node has no cron package, and the job runs on the instance <c>shop</c>.</summary>
internal sealed class CronTests
{
    [Test]
    public async Task Failed_run_should_be_named_until_an_operator_has_repeated_it()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(1);
        Invoices invoices = new();
        using IHost shop = await StartShopAsync(cluster[0], invoices);
        await UntilProgressAsync(cluster[0], "schedule");

        Assert.That(
            (await ToolRun.OfAsync(cluster[0], "cron", "run", "invoices")).Lines, Is.EqualTo(["Started on shop."]));
        (DateTimeOffset due, TaskCompletionSource end) = await invoices.Runs.Reader.ReadAsync();
        ToolRun second = await ToolRun.OfAsync(cluster[0], "cron", "run", "invoices");
        Assert.That((second.ExitCode, second.Error.Contains("already running", StringComparison.Ordinal)),
            Is.EqualTo((1, true)));
        end.SetException(new IOException());
        await UntilProgressAsync(cluster[0], "IOException");
        Assert.That(
            (await ToolRun.OfAsync(cluster[0], "status")).Lines,
            Has.One.Match(
                "^The cron job invoices failed on shop at .* with IOException. Its next run is at 2.*-02-29 "));

        await ToolRun.OfAsync(cluster[0], "cron", "run", "invoices");
        (DateTimeOffset repeated, end) = await invoices.Runs.Reader.ReadAsync();
        end.SetResult();
        await UntilProgressAsync(cluster[0], "\"instance\":\"shop\"}");

        Assert.That(repeated, Is.EqualTo(due));
        Assert.That((await ToolRun.OfAsync(cluster[0], "status")).Lines, Has.None.Contains("cron job"));
        Assert.That(
            (await ToolRun.OfAsync(cluster[0], "values", "get", "cron-requests", "invoices")).ExitCode, Is.EqualTo(1));
        await shop.StopAsync();
    }

    [Test]
    public async Task Job_without_an_owner_should_not_start()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(1);
        await cluster[0].JoinAsync("cron.invoices");

        ToolRun moving = await ToolRun.OfAsync(cluster[0], "cron", "run", "invoices", "--timeout", "2");
        ToolRun unknown = await ToolRun.OfAsync(cluster[0], "cron", "run", "invoice");

        Assert.That((moving.ExitCode, unknown.ExitCode), Is.EqualTo((1, 2)));
        Assert.That(moving.Error, Does.Contain("moving"));
    }

    private static async Task<IHost> StartShopAsync(INode seed, Invoices invoices)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(invoices).AddNodeGroups(options =>
        {
            options.Name = "shop";
            options.Membership = TolerantOptions.Local().Membership;
            options.Seeds.Add(seed.Address);
        });
        builder.Services.AddNodeGroupsCronJob(
            "invoices", "0 2 29 2 *", TimeZoneInfo.Utc,
                static (Invoices one, DateTimeOffset due, CancellationToken _) => one.RunAsync(due));
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private static async Task UntilProgressAsync(INode node, string text)
    {
        ISharedValues<JsonElement> progress =
            await node.All.GetValuesAsync(ValueMap.Create<JsonElement>("cron-jobs"));
        await progress.WatchAsync()
            .FirstAsync(change => change.Value.GetRawText().Contains(text, StringComparison.Ordinal));
    }

    private sealed class Invoices
    {
        public Channel<(DateTimeOffset Due, TaskCompletionSource End)> Runs { get; } =
            Channel.CreateUnbounded<(DateTimeOffset, TaskCompletionSource)>();

        public Task RunAsync(DateTimeOffset due)
        {
            TaskCompletionSource end = new();
            Runs.Writer.TryWrite((due, end));
            return end.Task;
        }
    }
}
