using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The trial <c>full</c>: users of a site whose cache a crawler keeps full.</summary>
internal static class FullCommand
{
    private const int Users = 20;
    private const int Deployments = 2;

    /// <summary>More than the heap holds.</summary>
    private const int FirstPages = (200 << 20) / CrawledSite.PageBytes;

    /// <summary>More than the cache's default limit in this heap.</summary>
    private const int PagesBeforeUpgrade = (132 << 20) / CrawledSite.PageBytes;

    private static readonly Option<string> s_program = Declare.Text(
        "--program",
        "The path of SessionApp.dll. 'dotnet build -c Release tests/Hosts/SessionApp' writes it to "
        + "artifacts/bin/SessionApp/release.",
        isRequired: true);

    private static readonly Option<string> s_from = Declare.Text(
        "--from", "The path of a SessionApp.dll of a release. The trial then upgrades a full cache from that.");

    private static readonly Option<string> s_out = Declare.Text("--out", "A folder for the log of each process.");

    public static Experiment Command { get; } = new(
        "full",
        "Keeps users signed in on three processes, through a crawler and two deployments.",
        [s_program, s_from, s_out],
        RunAsync)
    {
        Details = """
            The processes have default settings, and a heap of 192 MiB. It needs Linux or macOS. The exit code is 1 if a
            user loses a ticket or a session, a request fails, a process ends, or an instance does not fill up.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        string program = FindProgram(arguments, s_program)!;
        string? released = FindProgram(arguments, s_from);
        using EarlyEnd end = new(TimeSpan.FromMinutes(6));
        await using SessionFarm farm = new("NodeGroups", released ?? program, redis: null);
        using CrawledSite site = new(farm, end.Token);
        List<string> problems = [];
        try
        {
            await farm.StartAsync(end.Token);
            await (released is null ? CrawlAndDeployAsync(farm, site, program, end.Token) : UpgradeAsync(farm, site, program, end.Token));
            problems.AddRange(farm.Instances[..3].Where(static one => !one.Log.Any(IsFullEvent)).Select(static one => $"{one.Name} was never full."));
        }
        catch (Exception exception) when (exception is RecipeFailedException or OperationCanceledException or HttpRequestException)
        {
            problems.Add($"The trial ended early: {exception.Message}");
        }

        problems.AddRange(site.Losses);
        problems.AddRange(
            farm.Instances.Where(static one => one.HasCrashed).Select(static one => one.DescribeCrash()));
        if (arguments.GetValue(s_out) is { } folder)
        {
            Directory.CreateDirectory(folder);
            await Task.WhenAll(farm.Instances.Select(one => File.WriteAllLinesAsync(Path.Combine(folder, $"{one.Name}.log"), one.Log)));
        }

        output.WriteLine($"{site.Visits} visits of {Users} users, {site.Pages} pages, {farm.Instances.Count} processes.");
        problems.ForEach(output.WriteLine);
        output.WriteLine($"{problems.Count} problems.");
        return problems.Count == 0 ? 0 : 1;
    }

    private static bool IsFullEvent(string line) => line.Contains("[1960]", StringComparison.Ordinal);

    private static string? FindProgram(ParseResult arguments, Option<string> option)
    {
        string? path = arguments.GetValue(option) is { } given ? Path.GetFullPath(given) : null;
        return path is null || File.Exists(path) ? path : throw new UsageException($"{option.Name}: there is no file {path}.");
    }

    private static async Task CrawlAndDeployAsync(SessionFarm farm, CrawledSite site, string program, CancellationToken end)
    {
        Task course = RunCourseAsync();
        await Task.WhenAll(course, VisitAsync(site, idle: Task.CompletedTask, over: course));

        async Task RunCourseAsync()
        {
            await site.CrawlAsync(() => site.Pages < FirstPages);
            for (int i = 0; i < Deployments; i++)
            {
                Task deploying = farm.DeployAsync(program, end);
                await Task.WhenAll(deploying, site.CrawlAsync(() => !deploying.IsCompleted));
            }
        }
    }

    /// <summary>The users sign in when the cache is full, and are idle during the upgrade.</summary>
    private static async Task UpgradeAsync(SessionFarm farm, CrawledSite site, string program, CancellationToken end)
    {
        await site.CrawlAsync(() => site.Pages < PagesBeforeUpgrade);
        Task deploying = farm.DeployAsync(program, end);
        await Task.WhenAll(deploying, VisitAsync(site, idle: deploying, over: deploying));
    }

    private static Task VisitAsync(CrawledSite site, Task idle, Task over) =>
        Task.WhenAll(Enumerable.Range(1, Users).Select(user => site.VisitAsync($"user{user}", idle, over)));
}
