using System.CommandLine;
using System.Diagnostics;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The system test <c>baskets</c>: sessions and sign-outs outlast an orderly stop of all instances.</summary>
internal static class BasketsCommand
{
    private const string Settings = """
        { "KeyRingFolder": "keys", "NodeGroups": { "SeedsFolder": "seeds", "Security": { "KeyFile": "cluster.key" } } }
        """;

    private static readonly Option<string> s_program = Declare.Text(
        "--program",
        "The path of Deployment.dll. 'dotnet publish samples/Deployment' writes it to artifacts/publish/Deployment/release.",
        isRequired: true);

    private static readonly Option<int> s_instances = Declare.Number("--instances", "The processes that run at a time.", 3, 1, 6);
    private static readonly Option<int> s_count = Declare.Number("--count", "The restarts of all processes.", 20, 1, 100);
    private static readonly Option<string> s_out = Declare.Text("--out", "A folder for the log of each process.");

    public static Experiment Command { get; } = new(
        "baskets",
        "Stops all processes of the sample Deployment at once under load, and starts them again.",
        [s_program, s_instances, s_count, s_out],
        RunAsync)
    {
        Details = """
            It needs Linux or macOS. The exit code is 1 if a user loses a sign-in or an item of the basket, a cookie works
            after its sign-out, a request gets an error, or a process fails.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        int count = arguments.GetValue(s_count);
        string program = Path.GetFullPath(DeploymentsCommand.FindFile(arguments, s_program));
        using EarlyEnd limit = new(TimeSpan.FromMinutes(2 + count));
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(limit.Token);
        await using DeploymentPlatform platform = new(program, Settings, end.Token) { HasSeedNode = false };
        using HttpClient http = ShopBrowser.CreateClient();
        ShopSite site = new(platform, arguments.GetValue(s_instances), end.Token);
        ShopUsers users = new(site, http, end.Token);

        // Only the restarts end without a failure.
        Task[] tasks = [RestartAsync(site, users, count, output), .. users.Start()];
        Task first = await Task.WhenAny(tasks);
        await end.CancelAsync();
        await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (arguments.GetValue(s_out) is { } folder)
        {
            platform.SaveLogs(folder);
        }

        output.WriteLine(
            $"{platform.Instances.Count} processes, {users.Items} items, {users.SignOuts} sign-outs, {site.Answers} answers, "
            + $"{site.AnswersInStops} of them after SIGTERM.");
        output.WriteLine(first.IsCompletedSuccessfully
            ? "Every user has kept the basket, and no sign-out was undone."
            : $"Failed: {first.Exception?.InnerException?.Message ?? "The trial was cancelled, or has reached its time limit."}");
        return first.IsCompletedSuccessfully ? 0 : 1;
    }

    private static async Task RestartAsync(ShopSite site, ShopUsers users, int count, TextWriter output)
    {
        await site.StartAsync();
        await users.WaitForChangesAsync();
        int checkedSignOuts = 0;
        for (int restart = 1; restart <= count; restart++)
        {
            Stopwatch watch = Stopwatch.StartNew();
            await site.StopAsync();
            TimeSpan stop = watch.Elapsed;
            await site.StartAsync();
            TimeSpan start = watch.Elapsed - stop;
            output.WriteLine($"Restart {restart}: the stop took {stop.TotalSeconds:F1} s, and the start {start.TotalSeconds:F1} s.");

            int signOuts = users.SignOuts;
            await users.CheckSignOutsAsync(skipped: checkedSignOuts);
            checkedSignOuts = signOuts;
            await users.WaitForChangesAsync();
        }

        await users.CheckSignOutsAsync(skipped: 0);
    }
}
