using NodeGroups.Runtime;

namespace NodeGroups.Tool.Tests;

internal sealed class WorkReportTests
{
    [Test]
    public async Task Status_should_name_work_that_keeps_failing()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        using IDisposable report = cluster[1].Context.OwnedWork.Add(new Work("report", KeepsFailing: true));
        using IDisposable mail = cluster[1].Context.OwnedWork.Add(new Work("mail", KeepsFailing: false));

        ToolRun run = await ToolRun.OfAsync(cluster[1], "status");

        Assert.That(run.Lines, Has.Member("Jobs keep failing on web-2: report. See its log."));
    }

    private sealed record Work(GroupName Group, bool KeepsFailing) : IOwnedWork
    {
        public int CountRunningKeys() => 0;

        public Task StopAsync() => Task.CompletedTask;
    }
}
