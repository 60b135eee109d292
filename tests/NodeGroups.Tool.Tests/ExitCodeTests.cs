namespace NodeGroups.Tool.Tests;

/// <summary>The exit codes that the manual promises, for each command.</summary>
public sealed class ExitCodeTests
{
    private static readonly string[] s_commands =
        ["status", "members", "watch", "ping web-1", "call all test.double 1", "send all test.news 1", "stop web-1"];

    [TestCaseSource(nameof(s_commands))]
    public async Task Node_that_refuses_should_give_4_and_one_that_is_gone_3(string line)
    {
        ToolCluster cluster = await ToolCluster.StartAsync(1);
        string[] args = [.. line.Split(' '), "--json"];
        ToolRun refused = await ToolRun.OfAsync(cluster[0], [.. args, "--cluster", "other"]);
        await cluster.DisposeAsync();
        ToolRun gone = await ToolRun.OfAsync(cluster[0], args);

        Assert.That((refused.ExitCode, refused.JsonError.GetProperty("exitCode").GetInt32()), Is.EqualTo((4, 4)));
        Assert.That((gone.ExitCode, gone.JsonError.GetProperty("exitCode").GetInt32()), Is.EqualTo((3, 3)));
    }

    [TestCase("ping web-2")]
    [TestCase("call web-2 test.double 1")]
    [TestCase("send all test.news 1")]
    [TestCase("stop web-2")]
    public async Task Node_that_does_not_forward_for_this_caller_should_give_4(string line)
    {
        await using ToolCluster cluster =
            await ToolCluster.StartAsync(2, static options => options.Authorize = static _ => false);
        ToolRun run = await ToolRun.OfAsync(cluster[0], line.Split(' '));

        Assert.That(run.ExitCode, Is.EqualTo(4));
        Assert.That(run.Error, Does.Contain("NodeOptions.Authorize"));
    }

    [TestCase(0)]
    [TestCase(1)]
    public async Task Call_that_only_one_member_serves_should_give_1(int serving)
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        cluster[serving].Handle(RpcMethod.Create<int, int>("test.rare"), (value, _, _) => ValueTask.FromResult(value));
        ToolRun run = await ToolRun.OfAsync(cluster[0], "call", "all", "test.rare", "1");

        Assert.That((run.ExitCode, run.Lines.Length), Is.EqualTo((1, 2)));
    }

    [Test]
    public async Task Members_should_give_0_with_a_failed_member_as_the_help_says()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        cluster[1].Abort();
        await cluster[0].All.WaitForViewAsync(view => view.Members.Count == 1);
        ToolRun table = await ToolRun.OfAsync(cluster[0], "members");
        ToolRun json = await ToolRun.OfAsync(cluster[0], "members", "--json");
        ToolRun help = await ToolRun.OfAsync(cluster[0], "--help");

        Assert.That(table.Lines[1], Does.StartWith("Failed"));
        Assert.That((table.ExitCode, json.ExitCode), Is.EqualTo((0, 0)));
        Assert.That(help.Output, Does.Contain("'members' exits with 0 even if some members have failed"));
    }
}
