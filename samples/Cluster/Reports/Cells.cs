using System.Globalization;

namespace Cluster.Reports;

/// <summary>Formats the numbers in the tables. A dash means that a value was not measured.</summary>
internal static class Cells
{
    public static string Ms(double? milliseconds) => milliseconds switch
    {
        null => "–",
        >= 100 => string.Create(CultureInfo.InvariantCulture, $"{milliseconds:F0} ms"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{milliseconds:F2} ms"),
    };

    public static string Number(double? value) =>
        value is null ? "–" : value.Value.ToString("0.##", CultureInfo.InvariantCulture);
}
