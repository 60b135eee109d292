using Spectre.Console;
using static Cluster.Reports.Cells;

namespace Cluster.Reports;

/// <summary>Prints the readable report: the time of each step, a comparison of the strategies, and a summary.</summary>
/// <remarks>It is the first thing that a new user sees, so it uses no term that it does not explain.</remarks>
internal static class HumanReport
{
    public static void Write(ClusterReport report, ClusterArguments arguments)
    {
        AnsiConsole.WriteLine();
        string encryption = arguments.Secure ? $"encrypted with key {report.Launch?.Key}" : "not encrypted";
        string place = arguments.Mode == ClusterMode.InProcess ? "in one process" : "in a process each";
        AnsiConsole.MarkupLine($"[bold]{report.Nodes} nodes[/] {place}, connected by TCP, {encryption}");
        AnsiConsole.Write(Steps(report, arguments));
        if (report.Rest is { } rest)
        {
            AnsiConsole.Write(Costs(rest));
        }

        SpreadComparison.Write(report, arguments);
        if (report is { Launch: { } launch, Gossip: { LastDeliveryMsP50: { } last } spread })
        {
            AnsiConsole.WriteLine();
            Console.Out.WriteLine($"Launching {report.Nodes} nodes took {launch.TotalMs / 1000:F2} s.");
            Console.Out.WriteLine(
                $"A message of {arguments.Payload} bytes reached all {report.Nodes} nodes in {last:F2} ms "
                + $"(median of {spread.Rumors}, by {arguments.StrategyName}).");
        }

        Console.Out.WriteLine($"To repeat this run's random choices, pass --seed {report.Seed}.");
    }

    private static Table Steps(ClusterReport report, ClusterArguments arguments)
    {
        Table table = new Table { Border = TableBorder.Rounded }
            .AddColumn("step")
            .AddColumn(new TableColumn("took").RightAligned())
            .AddColumn("details");
        if (report.Launch is { } launch)
        {
            table.AddRow(
                "launch the nodes", Ms(launch.TotalMs), $"in parallel; {Ms(launch.PerNodeMsP50)} each (median)");
        }

        if (report.Converge is { } converge)
        {
            table.AddRow(
                arguments.Tags ? "find each other, with tags" : "find each other",
                Ms(converge.ViewMs),
                $"after the launch; {Ms(report.Launch?.TotalMs + converge.ViewMs)} in total");
        }

        CountRumors("gossip", report.Gossip);
        CountRumors(Strategies.Broadcast, report.Broadcast);
        CountRumors("tree", report.Tree);
        if (report.Calls is { } calls)
        {
            table.AddRow(
                "call all nodes",
                Ms(calls.GroupCallMsP50),
                $"median; 99 % within {Ms(calls.GroupCallMsP99)}");
        }

        if (report.Join is { } join)
        {
            table.AddRow("add nodes", Ms(join.KnownToAllMs), $"until all knew {join.Joined} more nodes");
        }

        if (report.Kill is { Killed: > 0 } kill)
        {
            table.AddRow(
                "notice a crash",
                Ms(kill.DetectedByAllMs),
                $"{kill.Killed} killed, {kill.FalseDeaths} false alarms");
        }

        if (report.Stop is { } stop)
        {
            table.AddRow("stop the nodes", Ms(stop.TotalMs), $"{stop.Nodes} nodes, {stop.Orphans} failed to stop");
        }

        return table;

        void CountRumors(string route, SpreadReport? spread)
        {
            if (spread is not null && spread.Rumors < spread.Requested)
            {
                table.AddRow("send messages", "–", $"{spread.Rumors} of {spread.Requested} by {route}: ended early");
            }
        }
    }

    private static Table Costs(RestReport rest)
    {
        Table table = new Table { Border = TableBorder.Rounded }
            .AddColumn("while idle")
            .AddColumn(new TableColumn("one node").RightAligned())
            .AddColumn("all nodes");
        table.AddRow(
            "connections",
            Number(rest.Connections),
            $"at most {rest.MostConnections} each, {rest.ConnectionsOpened} new");
        table.AddRow("bytes sent per second", Number(rest.BytesPerSecond), "");
        if (rest.HeapKiB is not null)
        {
            table.AddRow("memory", $"{rest.HeapKiB} KiB", $"{rest.ResidentMiB} MiB resident");
            table.AddRow("CPU", "", $"{Number(rest.CorePercent)} % of a core");
        }

        return table;
    }
}
