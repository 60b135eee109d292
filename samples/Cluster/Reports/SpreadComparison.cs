using System.Globalization;
using NodeGroups;
using Spectre.Console;
using static Cluster.Reports.Cells;

namespace Cluster.Reports;

/// <summary>Prints a broadcast, a tree and the chosen strategy side by side, and what follows from them.</summary>
internal static class SpreadComparison
{
    public static void Write(ClusterReport report, ClusterArguments arguments)
    {
        if (report is not { Gossip: { } gossip, Broadcast: { } broadcast })
        {
            return;
        }

        List<Column> columns = [new("broadcast", "the sender itself sends a copy to every node", broadcast)];
        if (report.Tree is { } tree)
        {
            int children = new TreeOptions().Arity.For(report.Nodes);
            columns.Add(new Column("tree", $"gossip in which a node passes the message on to up to {children}", tree));
        }

        columns.Add(arguments.StrategyName == Strategies.Auto
            ? new Column("auto", $"the default, which chooses a route: here {Describe(report.AutoRoute)}", gossip)
            : new Column("yours", $"the strategy {arguments.GroupOptions.Strategy}", gossip));

        Console.Out.WriteLine();
        Console.Out.WriteLine($"Why not just send to all? The nodes tried {columns.Count} ways:");
        foreach (Column column in columns)
        {
            Console.Out.WriteLine($"  {column.Name + ":",-11}{column.Meaning}");
        }

        AnsiConsole.Write(CreateTable(columns, arguments.Payload));
        AnsiConsole.WriteLine(report.AutoRoute == PlannedStrategy.Striped
            ? "Messages this large travel in chunks under every strategy, so the copies are only of their announcement."
            : Verdict.Of(report.Tree is null ? "gossip" : "a tree", report.Tree ?? gossip, broadcast));
    }

    private static string Describe(PlannedStrategy? route) => route switch
    {
        PlannedStrategy.Broadcast => "a broadcast",
        PlannedStrategy.Tree => "a tree",
        PlannedStrategy.Ring => "through neighbours",
        PlannedStrategy.Striped => "in chunks",
        _ => "unknown",
    };

    private static Table CreateTable(List<Column> columns, int payload)
    {
        Table table = new Table { Border = TableBorder.Rounded }.AddColumn($"a message of {payload} bytes to all");
        foreach (Column column in columns)
        {
            table.AddColumn(new TableColumn(column.Name).RightAligned());
        }

        Row("copies that the busiest node sent, median", spread => Number(spread.BusiestSendsP50));
        Row("time to reach all, median", spread => Ms(spread.LastDeliveryMsP50));
        Row("most copies that a node sent", spread => Number(spread.MaxSendsPerNode));
        Row("99 % reached all within", spread => Ms(spread.LastDeliveryMsP99));
        Row("the first message (warm-up, not counted)", spread => Ms(spread.FirstMs));
        Row("copies that a node received (1 is ideal)", spread => Number(spread.PayloadsPerDelivery));
        Row("new connections, for all messages", spread => Number(spread.ConnectionsOpened));
        Row("nodes reached", spread => spread.Coverage.ToString("P2", CultureInfo.InvariantCulture));
        Row("messages out of order", spread => Number(spread.OutOfOrder));
        return table;

        void Row(string name, Func<SpreadReport, string> value) =>
            table.AddRow([name, .. columns.Select(column => value(column.Spread))]);
    }

    private sealed record Column(string Name, string Meaning, SpreadReport Spread);
}
