using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Hosting;
using NodeGroups.Conventions.Tests;
using NodeGroups.Values;

namespace NodeGroups.Tool.Tests;

/// <summary>The commands of the manual work as they stand there, in a cluster with what they name.</summary>
public sealed partial class ManualTests
{
    private static IEnumerable<string> Commands =>
        Repository.Files(["docs"], ".md")
            .SelectMany(page => Command().Matches(Repository.Read(page)))
            .Select(command => command.Groups["arguments"].Value)
            .Distinct();

    [TestCaseSource(nameof(Commands))]
    public async Task Command_should_succeed(string arguments)
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2, options =>
        {
            options.Processes.AllowRemoteStop = true;
            options.Handle(RpcMethod.Create<JsonElement, int>("orders.count"), (day, call, ct) => new(3));
        });
        await cluster[0].JoinAsync("orders");
        await (await cluster[1].JoinAsync("orders")).WaitForMembersAsync(2);
        await (await cluster[0].All.GetValuesAsync(ValueMap.Create<int>("limits"))).SetAsync("eu", 50);
        await using CachingShop? shop = arguments.StartsWith("cache", StringComparison.Ordinal)
            ? await CachingShop.StartAsync(cluster[0])
            : null;
        using IHost? cronShop = arguments.Contains("cron", StringComparison.Ordinal)
            ? await CronShop.StartAsync(cluster[0], static _ => Task.CompletedTask)
            : null;
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, ClusterSecurity.CreateKey());

        using CancellationTokenSource interrupt = new();
        using LineWriter output = new();
        using StringWriter error = new();
        string line = arguments.Replace("NAME", "invoices", StringComparison.Ordinal)
            .Replace("FILE", file, StringComparison.Ordinal);
        string[] typed = [.. Argument().Matches(line).Select(argument => argument.Value.Trim('\''))];
        Task<int> running = ToolProgram.RunAsync(
            typed,
            output,
            error,
            name => name == "NODEGROUPS_NODE" ? $"{cluster[0].Address}" : null,
            interrupt.Token);
        if (typed[0] == "watch")
        {
            await Task.WhenAny(running, output.Lines.WaitToReadAsync().AsTask());
            await interrupt.CancelAsync();
        }

        int exitCode = await running;
        File.Delete(file);
        await (cronShop?.StopAsync() ?? Task.CompletedTask);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(exitCode, Is.Zero);
            Assert.That(error.ToString(), Is.Empty);
        }
    }

    [GeneratedRegex("`nodegroups (?<arguments>[^`]+)`")]
    private static partial Regex Command();

    [GeneratedRegex(@"'[^']*'|\S+")]
    private static partial Regex Argument();
}
