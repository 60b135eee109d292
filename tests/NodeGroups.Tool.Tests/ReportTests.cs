using System.Text.Json;
using System.Text.RegularExpressions;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tool.Tests;

/// <summary>What the tool shows of a cluster.</summary>
public sealed class ReportTests
{
    [Test]
    public async Task Status_should_be_the_sentence_of_the_live_page_and_name_missing_nodes()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(3);
        ToolRun whole = await ToolRun.OfAsync(cluster[0], "status");
        cluster[2].Abort();
        await cluster[0].All.WaitForViewAsync(view => view.Members.Count == 2);
        ToolRun torn = await ToolRun.OfAsync(cluster[0], "status");
        ToolRun json = await ToolRun.OfAsync(cluster[0], "status", "--json");
        string summary = (await cluster[0].GetClusterStatusAsync()).Summary;

        using (Assert.EnterMultipleScope())
        {
            Assert.That((whole.ExitCode, whole.Error), Is.EqualTo((0, "")));
            Assert.That(whole.Lines, Is.EqualTo(new[] { "All 3 nodes are up (as web-1 sees it)", "All run 2.4.0" }));
            Assert.That(torn.ExitCode, Is.EqualTo(1));
            Assert.That(torn.Lines[0], Is.EqualTo("1 of 3 nodes has failed (as web-1 sees it)"));
            Assert.That(torn.Lines[1], Does.Match(
                @"^  web-3 at [\d.:]+, failed for [\d.]+ m?s: "
                + "nothing listens at its address, so its process has probably ended$"));
            Assert.That(json.ExitCode, Is.EqualTo(1));
            Assert.That(json.Json.Single().GetProperty("summary").GetString(), Is.EqualTo(summary));
        }
    }

    [Test]
    public async Task Status_should_show_recently_refused_nodes_with_reasons()
    {
        TaskCompletionSource logged = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using FakeLoggers loggers = new(line =>
        {
            if (line.Contains("cluster 'default' was expected", StringComparison.Ordinal))
            {
                logged.TrySetResult();
            }
        });
        await using ToolCluster cluster = await ToolCluster.StartAsync(1, options => options.LoggerFactory = loggers);
        ToolRun refused = await ToolRun.OfAsync(cluster[0], "status", "--cluster", "test");

        // A node first sends its refusal, then records it, and then logs it.
        await logged.Task.WaitAsync(TimeSpan.FromSeconds(60));
        ToolRun status = await ToolRun.OfAsync(cluster[0], "status");

        Assert.That(refused.ExitCode, Is.EqualTo(4));
        Assert.That(status.ExitCode, Is.Zero);
        Assert.That(status.Lines[1], Does.Match(
            @"^A connection with 127\.0\.0\.1 failed [\d.]+ m?s ago \(1 ×\): "
            + "cluster 'default' was expected, but the connecting node "));
    }

    [Test]
    public async Task Members_should_be_a_table_that_fits_a_terminal()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        await cluster[1].JoinAsync("orders");
        await cluster[0].All.WaitForViewAsync(view => view.Members.Any(member => member.Groups.Count > 0));
        ToolRun all = await ToolRun.OfAsync(cluster[0], "members");
        ToolRun group = await ToolRun.OfAsync(cluster[0], "members", "--group", "orders");

        using (Assert.EnterMultipleScope())
        {
            Assert.That(
                all.Lines.Select(static line => Regex.Replace(line, " +", " ")),
                Is.EqualTo(new[]
                {
                    "STATE NAME ID ADDRESS UP FOR ANSWER VERSION GROUPS",
                    $"Up web-1 {cluster[0].Id.ToShortString()} {cluster[0].Address} TIME TIME 2.4.0",
                    $"Up web-2 {cluster[1].Id.ToShortString()} {cluster[1].Address} TIME TIME 2.4.0 orders",
                }).Using<string>((line, expected) =>
                    Regex.IsMatch(line, $"^{Regex.Escape(expected).Replace("TIME", @"[\d.]+\ m?s")}$")));
            Assert.That(all.Lines, Is.All.Length.LessThanOrEqualTo(80));
            Assert.That(group.Lines, Has.Length.EqualTo(2));
            Assert.That(group.Lines[1], Does.Contain("web-2"));
        }
    }

    [Test]
    public async Task Members_should_be_one_object_a_line()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        ToolRun run = await ToolRun.OfAsync(cluster[1], "members", "--json");

        Assert.That(run.Json.Select(static member => member.GetProperty("name").GetString()),
            Is.EqualTo(new[] { "web-1", "web-2" }));
        Assert.That(
            string.Join(' ', run.Json[0].EnumerateObject().Select(static property => property.Name)),
            Is.EqualTo("id name address status since cause groups tags version applicationVersion uptime roundTrip "
                + "callsPerSecond dropsPerSecond dataFolderProblem rejectedSettings failingWork isSlow heldKeys"));
    }

    [Test]
    public async Task Watch_should_print_changes_until_it_is_interrupted()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        using CancellationTokenSource interrupt = new();
        using LineWriter output = new();
        string[] args = ["watch", "--node", cluster[0].Address.ToString()];
        Task<int> watching =
            ToolProgram.RunAsync(args, output, TextWriter.Null, static _ => null, interrupt.Token);
        string joined = await output.Lines.ReadAsync();
        await cluster[1].DisposeAsync();
        string left = await output.Lines.ReadAsync();
        await interrupt.CancelAsync();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(joined, Does.Match(@"^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d  web-2 at .* joined$"));
            Assert.That(left, Does.EndWith($"web-2 at {cluster[1].Address} left"));
            Assert.That(await watching, Is.Zero);
        }
    }

    [Test]
    public async Task Watch_should_report_that_the_queried_node_has_restarted()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        using CancellationTokenSource interrupt = new();
        using LineWriter output = new();
        using LineWriter errors = new();
        string address = cluster[0].Address.ToString();
        Task<int> watching =
            ToolProgram.RunAsync(["watch", "--node", address], output, errors, static _ => null, interrupt.Token);
        await output.Lines.ReadAsync();
        await cluster[0].DisposeAsync();
        string lost = await errors.Lines.ReadAsync();
        NodeOptions options = TolerantOptions.Local();
        options.Name = "web-1";
        options.Listen = cluster[0].Address;
        options.Seeds.Add(cluster[1].Address);
        await using Node successor = await Node.StartAsync(options);
        string back = await errors.Lines.ReadAsync();
        await interrupt.CancelAsync();
        await watching;

        Assert.That(lost, Does.StartWith("No updates since"));
        Assert.That(back, Is.EqualTo($"web-1 at {address} has restarted."));
    }

    [TestCase("1.0.0", "VERSION GROUPS", "2.4.0")]
    [TestCase("1.1.0", "VERSION NODEGROUPS GROUPS", "2.4.0 1.1.0")]
    public void Members_should_have_the_version_of_the_library_if_it_differs(string version, string head, string last)
    {
        using JsonDocument report = JsonDocument.Parse($$"""
            {"members":[
            {"id":"1","name":"a","address":"a:1","status":"Alive","uptime":"00:00:01","groups":[],
            "applicationVersion":"2.4.0","version":"1.0.0"},
            {"id":"2","name":"b","address":"b:1","status":"Alive","uptime":"00:00:01","groups":[],
            "applicationVersion":"2.4.0","version":"{{version}}"}]}
            """);
        using StringWriter written = new();
        ReportCommands.WriteTable(MemberRow.ReadAll(report), new Output(written, isJson: false));
        string[] lines = Regex.Replace(written.ToString(), " +", " ").TrimEnd().Split(Environment.NewLine);

        Assert.That(lines[0], Is.EqualTo($"STATE NAME ID ADDRESS UP FOR ANSWER {head}"));
        Assert.That(lines[2], Is.EqualTo($"Up b 2 b:1 1 s - {last}"));
    }

    [Test]
    public async Task A_hundred_commands_should_leave_no_trace_in_the_cluster()
    {
        FakeLoggers loggers = new();
        await using ToolCluster cluster = await ToolCluster.StartAsync(2, options => options.LoggerFactory = loggers);
        await cluster[0].FlushLogAsync();
        await cluster[1].FlushLogAsync();
        string[] lines = ReadLines();
        ClusterStatus before = await cluster[0].GetClusterStatusAsync();
        for (int i = 0; i < 25; i++)
        {
            await ToolRun.OfAsync(cluster[0], "status");
            await ToolRun.OfAsync(cluster[0], "members");
            await ToolRun.OfAsync(cluster[0], "call", "all", "test.double", "21");
            await ToolRun.OfAsync(cluster[0], "ping", "web-2");
        }

        ClusterStatus after = await cluster[0].GetClusterStatusAsync();
        await cluster[0].FlushLogAsync();
        await cluster[1].FlushLogAsync();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(ReadLines().Skip(lines.Length), Is.Empty, "new lines in the log");
            Assert.That(after.Summary, Is.EqualTo(before.Summary));
            Assert.That(after.Changes.Count, Is.EqualTo(before.Changes.Count));
            Assert.That(cluster[0].GetStatus().MemberKeys, Is.EqualTo(new Dictionary<string, int> { ["plain"] = 1 }));
        }

        // On a busy machine, the two nodes can find each other slow, with or without commands.
        string[] ReadLines() =>
        [
            .. from line in loggers.Lines.GetSnapshot()
               where line.Level >= Microsoft.Extensions.Logging.LogLevel.Information
               where line.Id.Name is not ("MemberSlow" or "MemberPrompt")
               select $"{line.Id.Id}: {line.Message}",
        ];
    }
}
