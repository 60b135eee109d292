using System.Text.Json;
using NodeGroups.Protocol;
using NodeGroups.Protocol.Membership;
using NodeGroups.Runtime;

namespace NodeGroups.Tool.Tests;

internal sealed class SlowMemberReportTests
{
    [Test]
    public async Task Status_should_name_a_slow_member_and_still_succeed()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        cluster[0].Runtime.Post(new Report(new Peer(cluster[1].Id, cluster[1].Address)), ReadScheduling.Now);
        cluster[0].Runtime.CatchUp();

        ToolRun run = await ToolRun.OfAsync(cluster[0], "status");

        Assert.That(run.Lines, Has.Member("web-2 is slow. Check its CPU, its thread pool and its network."));
        Assert.That(run.ExitCode, Is.Zero);
        Assert.That((await ToolRun.OfAsync(cluster[0], "members")).Lines, Has.One.Match("^Slow +web-2"));
    }

    [Test]
    public void Status_should_name_the_running_members_that_have_not_reported()
    {
        using JsonDocument report = JsonDocument.Parse("""
            { "members": [
                { "name": "prompt", "status": "Alive", "roundTrip": "00:00:00.002" },
                { "name": "late", "status": "Alive", "roundTrip": null },
                { "name": "dead", "status": "Dead" } ] }
            """);
        using StringWriter written = new();

        ReportCommands.WriteMissingStatuses(MemberRow.ReadAll(report), new Output(written, isJson: false));

        Assert.That(written.ToString().TrimEnd(), Is.EqualTo("No status has arrived yet from late, so this report may miss a problem."));
    }

    /// <summary>A member's report that it is slow, at a node that is prompt however busy the machine is.</summary>
    private sealed class Report(Peer from) : ILoopInput
    {
        public void Enter(NodeMachine machine, MonotonicTime now, IEffects effects)
        {
            machine.Lag = default;
            machine.Receive(from, SlownessReport.Message, now, effects);
        }
    }
}
