using System.Globalization;
using System.Text;

namespace NodeGroups.Trials;

/// <summary>The result of a <see cref="LongRun"/>.</summary>
/// <param name="Tables">The size of each table after the first and the last day.</param>
/// <param name="Coverage">The counts of what happened.</param>
/// <param name="Events">The number of simulated events.</param>
internal sealed record LongRunResult(IReadOnlyList<TableGrowth> Tables, Simulation.Coverage Coverage, long Events)
{
    /// <summary>Gets a value indicating whether a table has grown.</summary>
    public bool HasGrown => Tables.Any(table => table.HasGrown);

    /// <summary>Writes the table for people.</summary>
    public string ToTable(int days)
    {
        StringBuilder text = new();
        CultureInfo culture = CultureInfo.InvariantCulture;
        text.AppendLine(culture, $"{"entries of the largest node",-28} {"day 1",8} {$"day {days}",8}");
        foreach (TableGrowth table in Tables)
        {
            text.AppendLine(
                culture, $"{table.Name,-28} {table.First,8:N0} {table.Last,8:N0}{(table.HasGrown ? "  grown" : "")}");
        }

        return text.ToString();
    }
}
