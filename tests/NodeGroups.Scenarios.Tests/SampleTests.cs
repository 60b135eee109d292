using System.Diagnostics;
using System.Runtime.Versioning;
using System.Text.Json;
using System.Text.RegularExpressions;
using NodeGroups.Conventions.Tests;
using NodeGroups.Harness;

namespace NodeGroups.Scenarios.Tests;

/// <summary>Runs the samples as programs.</summary>
[Category("Slow")]
internal sealed class SampleTests
{
    private CancellationTokenSource? _safety;

    // Cluster and StandaloneNode have tests of their own below, and Deployment has ImageTests. The projects of the Aspire
    // sample are not in the solution, and have the stage "aspire" of the release check.
    private static IEnumerable<string> SamplesWithExpectedOutput =>
        Repository.Files(["samples"], ".csproj")
            .Where(project => !Repository.Read(project).Contains("<IsTestProject>true", StringComparison.Ordinal))
            .Select(project => Path.GetFileNameWithoutExtension(project))
            .Except(["Cluster", "StandaloneNode", "Deployment", "AppHost", "Shop"]);

    private CancellationToken Token => _safety!.Token;

    [SetUp]
    public void StartLimit() => _safety = new CancellationTokenSource(TimeSpan.FromMinutes(4));

    [TearDown]
    public void EndLimit() => _safety?.Dispose();

    [TestCaseSource(nameof(SamplesWithExpectedOutput))]
    public async Task Sample_should_print_what_its_comment_says(string sample)
    {
        ExpectedOutput expected = new(sample);
        using SampleProgram program = new(sample);

        (int exitCode, string output) = await program.EndAsync(Token);

        Assert.That(exitCode, Is.Zero, output);
        expected.Check(output);
    }

    [Test]
    public async Task Every_integration_should_work_on_the_newest_extensions_and_in_a_job_that_just_returns()
    {
        using SampleProgram program = new("EveryIntegration");

        (int exitCode, string output) = await program.EndAsync(Token);

        Assert.That((exitCode, output.Contains("All work.", StringComparison.Ordinal)), Is.EqualTo((0, true)), output);
    }

    [Test]
    public async Task Standalone_node_should_run_until_its_input_ends()
    {
        using SampleProgram program = new("StandaloneNode", "--stdin", "watch");

        Assert.That(await program.FirstLine.WaitAsync(Token), Does.StartWith("ready {"));
        Assert.That((await program.EndAsync(Token)).ExitCode, Is.Zero);
    }

    [Test]
    public async Task Cluster_in_one_process_should_reach_every_node()
    {
        using SampleProgram program = new("Cluster", "--nodes", "8", "--rumors", "10", "--json");

        (int exitCode, string output) = await program.EndAsync(Token);

        Assert.That(exitCode, Is.Zero, output);
        using JsonDocument document = JsonDocument.Parse(output);
        Assert.That(Number(document.RootElement, "gossip", "coverage"), Is.EqualTo(1));
    }

    [Test]
    public async Task Cluster_should_show_what_a_tree_saves_beside_a_broadcast()
    {
        using SampleProgram program = new("Cluster", "--rumors", "15", "--kill", "0");

        (int exitCode, string output) = await program.EndAsync(Token);

        Assert.That(exitCode, Is.Zero, output);
        string words = Regex.Replace(output, @"[\s│|]+", " ");
        Match copies = Regex.Match(words, @"copies that the busiest node sent,( median)? 19 (?<tree>\d) \d+");
        Assert.That(words, Does.Contain("to all broadcast tree auto"));
        Assert.That(copies.Success, output);
        Assert.That(words, Does.Contain($"With a tree, the busiest node sent {copies.Groups["tree"]} instead of 19 "));
    }

    [TestCase(64, "Broadcast")]
    [TestCase(20_000, "Tree")]
    [TestCase(100_000, "Striped")]
    public async Task Cluster_should_name_the_route_of_auto(int payload, string route)
    {
        using SampleProgram program = new(
            "Cluster", "--nodes=10", "--rumors=1", "--kill=0", "--json", $"--payload={payload}");

        (int exitCode, string output) = await program.EndAsync(Token);

        Assert.That(exitCode, Is.Zero, output);
        Assert.That(JsonElement.Parse(output).GetProperty("autoRoute").GetString(), Is.EqualTo(route));
    }

    [TestCase("push(fanout=3)", "3", "--mode=processes")]
    [TestCase("tree(rings=1)", "2", "--fanout=2")]
    [TestCase("tree(rings=1)", "tree")]
    [TestCase("rumor(k=2,blind)", "1")]
    public async Task Cluster_should_take_a_strategy_as_the_manual_writes_it(
        string strategy, string fanout, params string[] options)
    {
        using SampleProgram program = new(
            "Cluster", ["--nodes=4", "--rumors=3", "--kill=0", "--json", "--strategy", strategy, .. options]);

        (int exitCode, string output) = await program.EndAsync(Token);

        Assert.That(exitCode, Is.Zero, output);
        JsonElement report = JsonElement.Parse(output);
        Assert.That(report.GetProperty("strategy").GetString(), Is.EqualTo(strategy));
        Assert.That(report.GetProperty("fanout").GetString(), Is.EqualTo(fanout));
    }

    [Test]
    public async Task Secured_cluster_should_give_its_key_to_the_children()
    {
        using SampleProgram program = new(
            "Cluster", "--nodes", "3", "--mode", "processes", "--rumors", "5", "--secure", "--json");

        (int exitCode, string output) = await program.EndAsync(Token);

        Assert.That(exitCode, Is.Zero, output);
        Assert.That(output, Does.Match("\"key\":\"[0-9a-f]{8}\""));
    }

    [Test]
    public async Task Cluster_of_processes_should_report_its_figures_and_leave_nothing()
    {
        using SampleProgram program = new(
            "Cluster", "--nodes", "3", "--mode", "processes", "--rumors", "3", "--seed", "7", "--json");
        (int exitCode, string output) = await program.EndAsync(Token);
        using JsonDocument document = JsonDocument.Parse(output);
        JsonElement report = document.RootElement;
        using (Assert.EnterMultipleScope())
        {
            Assert.That(exitCode, Is.Zero, output);
            Assert.That(report.GetProperty("nodes").GetInt32(), Is.EqualTo(3));
            Assert.That(Number(report, "launch", "totalMs"), Is.Positive);
            Assert.That(Number(report, "launch", "perNodeMsP50"), Is.Positive);
            Assert.That(Number(report, "calls", "replies"), Is.EqualTo(Number(report, "calls", "expected")));
            Assert.That(Number(report, "kill", "killed"), Is.EqualTo(1));
            Assert.That(Number(report, "kill", "detectedByAllMs"), Is.Positive);
            Assert.That(Number(report, "stop", "orphans"), Is.Zero);
            foreach (string spread in (string[])["gossip", "broadcast", "tree"])
            {
                Assert.That(Number(report, spread, "coverage"), Is.EqualTo(1), spread);
                Assert.That(Number(report, spread, "outOfOrder"), Is.Zero, spread);
                Assert.That(Number(report, spread, "expected"), Is.EqualTo(9), spread);
                Assert.That(Number(report, spread, "duplicateDeliveries"), Is.Zero, spread);
                Assert.That(Number(report, spread, "lastDeliveryMsP50"), Is.Positive, spread);
                Assert.That(Number(report, spread, "firstMs"), Is.Positive, spread);
            }
        }
    }

    [Test]
    [Platform("Linux", Reason = "The limit is read from /proc.")]
    public async Task Cluster_beyond_the_limit_of_descriptors_should_name_it_before_it_starts(
        [Values(100, 1000)] int nodes)
    {
        ProcessStartInfo start = new(
            "bash",
            ["-c", $"ulimit -n 1024; exec \"$0\" --nodes {nodes}", SampleProgram.FileOf("Cluster")])
        {
            RedirectStandardError = true,
        };
        using Process program = OwnedProcess.Launch(start);

        string error = await program.StandardError.ReadToEndAsync(Token);
        await program.WaitForExitAsync(Token);

        Assert.That(program.ExitCode, Is.EqualTo(1));
        Assert.That(error, Does.Contain("file descriptors, but this process may have 1024"));
    }

    [Test]
    [Platform("Linux", Reason = "The children of a process are read from /proc.")]
    public async Task Lost_child_should_be_named_and_keep_the_figures_so_far()
    {
        using SampleProgram program = new(
            "Cluster", "--nodes", "3", "--mode", "processes", "--rumors", "100000", "--kill", "0", "--json");
        await ReadUntilARumorCountsAsync(program);

        int[] children = program.ReadChildren();
        using (Process victim = Process.GetProcessById(children[1]))
        {
            victim.Kill();
        }

        string progress = await program.Error.ReadToEndAsync(Token);
        (int exitCode, string output) = await program.EndAsync(Token);
        using JsonDocument document = JsonDocument.Parse(output);
        JsonElement error = document.RootElement.GetProperty("error");
        using (Assert.EnterMultipleScope())
        {
            Assert.That(exitCode, Is.EqualTo(1));
            Assert.That(Regex.Count(progress, "failed: "), Is.EqualTo(1), progress);
            Assert.That(error.GetProperty("step").GetString(), Is.EqualTo("gossip"));
            Assert.That(error.GetProperty("node").GetString(), Does.Match("^n[0-2]$"));
            Assert.That(error.GetProperty("pid").GetInt32(), Is.EqualTo(children[1]));
            Assert.That(error.GetProperty("exitCode").GetInt32(), Is.EqualTo(137));
            Assert.That(Number(document.RootElement, "gossip", "rumors"), Is.Positive);
            Assert.That(Number(document.RootElement, "gossip", "coverage"), Is.EqualTo(1));
            Assert.That(Number(document.RootElement, "launch", "totalMs"), Is.Positive);
        }

        foreach (int child in children)
        {
            await Child.WaitUntilGoneAsync(child, Token);
        }
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "It sends a signal.")]
    [UnsupportedOSPlatform("windows")]
    public async Task Interrupted_launch_should_end_and_count_its_processes()
    {
        string host = Path.Combine(TestContext.CurrentContext.WorkDirectory, $"never-ready-{Guid.NewGuid():N}.sh");
        await File.WriteAllTextAsync(host, "#!/bin/sh\necho started >&2\nexec sleep 600\n", Token);
        File.SetUnixFileMode(host, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        try
        {
            using SampleProgram program = new(
                "Cluster", "--nodes", "2", "--mode", "processes", "--host", host, "--json");
            for (int started = 0; started < 2;)
            {
                string? line = await program.Error.ReadLineAsync(Token);
                Assert.That(line, Is.Not.Null);
                started += line!.Contains("started") ? 1 : 0;
            }

            program.Interrupt();
            (int exitCode, string output) = await program.EndAsync(Token);
            using JsonDocument document = JsonDocument.Parse(output);
            JsonElement report = document.RootElement;
            using (Assert.EnterMultipleScope())
            {
                Assert.That(exitCode, Is.EqualTo(130));
                Assert.That(report.GetProperty("error").GetProperty("step").GetString(), Is.EqualTo("launch"));
                Assert.That(report.GetProperty("error").GetProperty("message").GetString(), Is.EqualTo("interrupted"));
                Assert.That(Number(report, "stop", "nodes"), Is.EqualTo(2));
                Assert.That(Number(report, "stop", "totalMs"), Is.Positive);
                Assert.That(Number(report, "stop", "orphans"), Is.Zero);
            }
        }
        finally
        {
            File.Delete(host);
        }
    }

    [Test]
    [Platform("Linux", Reason = "The children of a process are read from /proc.")]
    public async Task Children_should_end_when_their_parent_is_killed_in_the_middle_of_the_launch()
    {
        using SampleProgram program = new("Cluster", "--nodes", "16", "--mode", "processes", "--json");
        while (await program.Error.ReadLineAsync(Token) is { } line
            && !Regex.IsMatch(line, "[1-9] of 16|16 nodes launched"))
        {
            // None has joined yet.
        }

        int[] children = await program.KillAsync(Token);
        Assert.That(children, Is.Not.Empty);
        foreach (int child in children)
        {
            await Child.WaitUntilGoneAsync(child, Token);
        }
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "It sends a signal.")]
    [UnsupportedOSPlatform("windows")]
    public async Task Interrupted_run_should_report_that_fewer_rumors_were_published_than_requested()
    {
        using SampleProgram program = new("Cluster", "--nodes", "2", "--rumors", "100000", "--kill", "0", "--json");
        await ReadUntilARumorCountsAsync(program);

        program.Interrupt();
        (int exitCode, string output) = await program.EndAsync(Token);
        using JsonDocument document = JsonDocument.Parse(output);
        JsonElement report = document.RootElement;
        using (Assert.EnterMultipleScope())
        {
            Assert.That(exitCode, Is.EqualTo(130));
            Assert.That(Number(report, "gossip", "requested"), Is.EqualTo(100_000));
            Assert.That(Number(report, "gossip", "rumors"), Is.Positive.And.LessThan(100_000));
            Assert.That(Number(report, "stop", "nodes"), Is.EqualTo(2));
        }
    }

    [TestCase("--nodes is given twice.", "--nodes", "5", "--nodes=6")]
    [TestCase("--compare takes no value, and goes with no other option.", "--compare", "--json")]
    [TestCase("--json takes no value.", "--json=1")]
    [TestCase("--fanout is not for --strategy broadcast: it has none.", "--strategy", "broadcast", "--fanout", "3")]
    [TestCase("The fan-out is given twice, by --fanout and in --strategy.", "--strategy=push(fanout=3)", "--fanout=2")]
    [TestCase("The fan-out is given twice, by --fanout and in --strategy.", "--fanout=2", "--strategy=tree(fanout=4)")]
    [TestCase(
        "--strategy: 'push(fan=3)' is not a valid built-in gossip strategy. Use a string such as push or "
            + "push(fanout=3). The parameters and their defaults are push(fanout=N). Times are in milliseconds.",
        "--strategy=push(fan=3)")]
    public async Task Bad_option_should_be_refused(string problem, params string[] options)
    {
        using SampleProgram program = new("Cluster", options);
        string error = await program.Error.ReadToEndAsync(Token);
        (int exitCode, string output) = await program.EndAsync(Token);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(exitCode, Is.EqualTo(2));
            Assert.That(output, Is.Empty);
            Assert.That(error.TrimEnd(), Does.EndWith($"error: {problem}"));
        }
    }

    /// <summary>Waits for the report of a rumor after the three that are not counted.</summary>
    private async Task ReadUntilARumorCountsAsync(SampleProgram program)
    {
        while (await program.Error.ReadLineAsync(Token) is { } line
            && !Regex.IsMatch(line, @"\b([5-9]|\d\d+) of 100005"))
        {
        }
    }

    private static double Number(JsonElement report, string part, string name) =>
        report.GetProperty(part).GetProperty(name).GetDouble();
}
