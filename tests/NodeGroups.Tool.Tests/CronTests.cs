using System.Threading.Channels;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Tool.Tests;

/// <summary>The tool's node has no cron package, and the job runs on the instance <c>shop</c>.</summary>
internal sealed class CronTests
{
    [Test]
    public async Task Failed_run_should_be_named_until_an_operator_has_repeated_it()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(1);
        Invoices invoices = new();
        using IHost shop = await CronShop.StartAsync(cluster[0], invoices.RunAsync);

        Assert.That(
            (await ToolRun.OfAsync(cluster[0], "cron", "run", "invoices")).Lines, Is.EqualTo(["Started on shop."]));
        (DateTimeOffset due, TaskCompletionSource end) = await invoices.Runs.Reader.ReadAsync();
        ToolRun second = await ToolRun.OfAsync(cluster[0], "cron", "run", "invoices");
        Assert.That((second.ExitCode, second.Error.Contains("already running", StringComparison.Ordinal)),
            Is.EqualTo((1, true)));
        end.SetException(new IOException());
        await CronShop.UntilProgressAsync(cluster[0], "IOException");
        Assert.That(
            (await ToolRun.OfAsync(cluster[0], "status")).Lines,
            Has.One.Match(
                "^The cron job invoices failed on shop at .* with IOException. Its next run is at 2.*-02-29 "));

        await ToolRun.OfAsync(cluster[0], "cron", "run", "invoices");
        (DateTimeOffset repeated, end) = await invoices.Runs.Reader.ReadAsync();
        end.SetResult();
        await CronShop.UntilProgressAsync(cluster[0], "\"instance\":\"shop\"}");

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
