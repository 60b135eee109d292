using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Time.Testing;

namespace NodeGroups.Tool.Tests;

/// <summary>Commands that reach members through the queried node.</summary>
public sealed class CallTests
{
    [Test]
    public async Task Call_should_print_a_line_for_each_reply()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(3);
        string[] names = ["web-1", "web-2", "web-3"];
        ToolRun all = await ToolRun.OfAsync(cluster[0], "call", "all", "test.double", "21");
        ToolRun one = await ToolRun.OfAsync(cluster[0], "call", "web-2", "test.double", "-21", "--json");
        ToolRun failed = await ToolRun.OfAsync(cluster[0], "call", "all", "test.double", "\"text\"", "--json");

        using (Assert.EnterMultipleScope())
        {
            Assert.That(all.ExitCode, Is.Zero);
            Assert.That(all.Lines.Order(), Is.EqualTo(names.Select(
                name => $"{name}: 42")));
            Assert.That(one.Json.Single().GetProperty("value").GetInt32(), Is.EqualTo(-42));
            Assert.That(
                string.Join(' ', one.Json.Single().EnumerateObject().Select(static property => property.Name)),
                Is.EqualTo("id name address status roundTrip value"));
            Assert.That(failed.ExitCode, Is.EqualTo(1));
            Assert.That(failed.Json.Select(static reply => reply.GetProperty("error").GetString()),
                Is.All.StartsWith("Faulted (BadArgument)"));
        }
    }

    [Test]
    public async Task Slow_handler_should_end_with_its_time_or_with_the_command()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        using CancellationTokenSource interrupt = new();
        SemaphoreSlim started = new(0);
        SemaphoreSlim cancelled = new(0);
        cluster[1].Handle(RpcMethod.Create<int, int>("test.wait"), async (number, _, cancellationToken) =>
        {
            started.Release();
            await Task.Delay(Timeout.Infinite, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancelled.Release();
            return number;
        });
        string[] args = ["call", "web-2", "test.wait", "1", "--node", cluster[0].Address.ToString()];
        ToolRun late = await ToolRun.OfAsync(cluster[0], [.. args, "--timeout=0.1"]);
        await started.WaitAsync();
        await cancelled.WaitAsync();
        Task<int> interrupted = ToolProgram.RunAsync(
            [.. args, "--timeout=300"], TextWriter.Null, TextWriter.Null, static _ => null, interrupt.Token);
        await started.WaitAsync();
        await interrupt.CancelAsync();
        await cancelled.WaitAsync();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(late.ExitCode, Is.EqualTo(1));
            Assert.That(
                late.Output.TrimEnd(),
                Is.EqualTo("web-2: No reply to 'test.wait' arrived within 0.1 s. To wait longer, raise --timeout."));
            Assert.That(await interrupted, Is.EqualTo(130));
        }
    }

    [TestCase(0)]
    [TestCase(1)]
    public async Task Timeout_should_be_the_deadline_of_the_handler(int queried)
    {
        FakeTimeProvider time = new();
        await using ToolCluster cluster = await ToolCluster.StartAsync(2, options =>
        {
            // No probe may fail because the clock jumps.
            options.Membership = options.Membership with { ProbeInterval = TimeSpan.FromMinutes(1) };
            options.TimeProvider = options.Name == "web-1" ? time : TimeProvider.System;
        });
        TaskCompletionSource<CancellationToken> started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        cluster[0].Handle(RpcMethod.Create<int, int>("test.wait"), async (number, _, token) =>
        {
            started.SetResult(token);
            await Task.Delay(Timeout.Infinite, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancelled.SetResult();
            return number;
        });
        using CancellationTokenSource interrupt = new();
        string[] args = ["call", "web-1", "test.wait", "1", "--timeout=40", $"--node={cluster[queried].Address}"];
        Task<int> command =
            ToolProgram.RunAsync(args, TextWriter.Null, TextWriter.Null, static _ => null, interrupt.Token);
        try
        {
            CancellationToken handler = await started.Task;
            await AdvanceAsync(39.5);
            Assert.That(handler.IsCancellationRequested, Is.False);

            // The command itself would end the call only after 40 real seconds.
            await AdvanceAsync(1);
            await cancelled.Task.WaitAsync(TimeSpan.FromSeconds(30));
        }
        finally
        {
            await interrupt.CancelAsync();
            await command;
            cluster[0].Abort();
            cluster[1].Abort();
        }

        async Task AdvanceAsync(double seconds)
        {
            time.Advance(TimeSpan.FromSeconds(seconds));
            await cluster[1].CallAsync(cluster[0].Address, ToolCluster.Double, 1);
        }
    }

    [Test]
    public async Task Node_should_be_found_by_name_address_and_id()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        Node node = cluster[1];
        string[] texts = [node.Name, node.Address.ToString(), node.Id.ToString(), node.Id.ToShortString()];
        string expected = "web-2: answered in";
        foreach (string text in texts)
        {
            ToolRun run = await ToolRun.OfAsync(cluster[0], "ping", text);

            Assert.That(run.Lines, Has.Length.EqualTo(4).And.All.StartsWith(expected));
        }
    }

    [Test]
    public async Task Member_that_failed_or_left_should_be_named_as_such()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(3);
        cluster[1].Abort();
        await cluster[2].DisposeAsync();
        await cluster[0].All.WaitForViewAsync(view => view.Members.Count == 1);
        ToolRun failed = await ToolRun.OfAsync(cluster[0], "ping", "web-2");
        ToolRun left = await ToolRun.OfAsync(cluster[0], "call", "web-3", "test.double", "1");

        using (Assert.EnterMultipleScope())
        {
            Assert.That(failed.ExitCode, Is.EqualTo(1));
            Assert.That(failed.Error, Does.Match(
                $"^web-2 at {cluster[1].Address} failed .*s ago: "
                + @"nothing listens at its address, so its process has probably ended[.]\s*$"));
            Assert.That(left.ExitCode, Is.EqualTo(1));
            Assert.That(left.Error, Does.Match($"^web-3 at {cluster[2].Address} left .*s ago[.]\\s*$"));
        }
    }

    [TestCase("ping web-3", "There is no node 'web-3'.")]
    [TestCase("call web-3 test.double 1", "There is no node or group 'web-3'.")]
    [TestCase("call --group none test.double 1", "The queried node does not know the group 'none'.")]
    [TestCase("members --group none", "The queried node does not know the group 'none'.")]
    [TestCase("send none test.news 1", "The queried node does not know the group 'none'.")]
    [TestCase("call all test.nobody 1", "")]
    [TestCase("call web-2 nobody.double 1", "")]
    public async Task Unknown_names_should_be_wrong_usage(string line, string expected)
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        ToolRun run = await ToolRun.OfAsync(cluster[0], line.Split(' '));

        Assert.That(run.ExitCode, Is.EqualTo(2));
        Assert.That(run.Error, Does.StartWith(expected));
    }

    [Test]
    public async Task Call_of_a_group_should_be_one_trace()
    {
        ConcurrentBag<Activity> activities = [];
        using ActivityListener listener = new()
        {
            ShouldListenTo = static source => source.Name == NodeGroupsTelemetry.SourceName,
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllData,
            ActivityStopped = activities.Add,
        };
        ActivitySource.AddActivityListener(listener);
        await using ToolCluster cluster = await ToolCluster.StartAsync(3);
        await ToolRun.OfAsync(cluster[0], "call", "all", "test.double", "21");
        await ToolRun.OfAsync(cluster[0], "status");
        Activity[] handlers = [.. activities.Where(
            static one => one.OperationName == "test.double" && one.Kind == ActivityKind.Server)];

        using (Assert.EnterMultipleScope())
        {
            Assert.That(handlers, Has.Length.EqualTo(3));
            Assert.That(handlers.Select(static one => one.TraceId).Distinct().Count(), Is.EqualTo(1));
            Assert.That(activities.Select(static one => one.OperationName), Does.Not.Contain("nodegroups.cluster"));
        }
    }

    [Test]
    public async Task Ambiguous_names_should_list_the_candidates()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2, static options => options.Name = "orders");
        string[] candidates = [$"{cluster[0]}", $"{cluster[1]}"];
        ToolRun nodes = await ToolRun.OfAsync(cluster[0], "stop", "orders");
        await cluster[1].JoinAsync("orders");
        await cluster[0].All.WaitForViewAsync(view => view.Members.Any(member => member.Groups.Count > 0));
        ToolRun both = await ToolRun.OfAsync(cluster[0], "call", "orders", "test.double", "21");
        ToolRun group = await ToolRun.OfAsync(cluster[0], "call", "--group", "orders", "test.double", "21");
        ToolRun all = await ToolRun.OfAsync(cluster[0], "call", "all", "test.double", "21");

        using (Assert.EnterMultipleScope())
        {
            Assert.That(nodes.ExitCode, Is.EqualTo(2));
            Assert.That(candidates, Is.All.Matches<string>(nodes.Error.Contains));
            Assert.That(both.ExitCode, Is.EqualTo(2));
            Assert.That(candidates, Is.All.Matches<string>(both.Error.Contains));
            Assert.That(both.Error, Does.Contain("--group orders"));
            Assert.That(group.Lines, Has.Length.EqualTo(1));
            Assert.That(all.Lines.Order(), Is.EqualTo(
                new[] { cluster[0], cluster[1] }.Select(static node => $"orders at {node.Address}: 42").Order()));
        }
    }

    [Test]
    public async Task Message_should_reach_the_group_as_it_was_written()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        IGroup orders = await cluster[1].JoinAsync("orders");
        await using ISubscription<string> news = orders.Subscribe(Topic.Create<string>("test.news"));
        await cluster[0].All.WaitForViewAsync(view => view.Members.Any(member => member.Groups.Count > 0));
        ToolRun sent = await ToolRun.OfAsync(cluster[0], "send", "orders", "test.news", "\"Gr\\u00fc\u00dfe\"");

        Assert.That(sent.Output, Does.StartWith("Sent to orders."));
        Assert.That((await news.FirstAsync()).Value, Is.EqualTo("Gr\u00fc\u00dfe"));
    }

    [TestCase(0)]
    [TestCase(1)]
    public async Task Stop_should_need_the_permission_of_the_node(int target)
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        await using ToolCluster open = await ToolCluster.StartAsync(
            2, static options => options.Processes = new ProcessSettings { AllowRemoteStop = true });
        ToolRun refused = await ToolRun.OfAsync(cluster[0], "stop", cluster[target].Name);
        ToolRun stopped = await ToolRun.OfAsync(open[0], "stop", open[target].Name);
        await open[target].Stopped;

        using (Assert.EnterMultipleScope())
        {
            Assert.That(refused.ExitCode, Is.EqualTo(4));
            Assert.That(
                refused.Output,
                Does.Match(@"^web-\d: The called node does not allow the request, .*AllowRemoteStop"));
            Assert.That(stopped.ExitCode, Is.Zero);
            Assert.That(stopped.Output, Does.Contain("is leaving the cluster"));
        }
    }
}
