using System.Globalization;

namespace Cluster.Nodes;

/// <summary>
/// The settings of one node of the sample. A child process receives them as its start action's argument.
/// </summary>
/// <param name="Index">0 for the first node.</param>
/// <param name="Coordinators">The number of extra members of <c>all</c>: 1 for the parent of child processes, otherwise
/// 0.</param>
/// <param name="Strategy">The strategy of the gossip group as text, which has no spaces.</param>
/// <param name="Fanout">The fan-out of the gossip group as text; null for the library's default.</param>
internal sealed record NodeConfig(int Index, int Coordinators, string Strategy, string? Fanout)
{
    public string Name => $"n{Index}";

    /// <summary>
    /// Parses the result of <see cref="ToString"/>. JSON would make each child compile more code at startup.
    /// </summary>
    public static NodeConfig Parse(string text)
    {
        string[] parts = text.Split(' ', 4);
        return new NodeConfig(
            int.Parse(parts[0], CultureInfo.InvariantCulture),
            int.Parse(parts[1], CultureInfo.InvariantCulture),
            parts[2],
            parts.Length == 4 ? parts[3] : null);
    }

    public override string ToString() =>
        Fanout is null ? $"{Index} {Coordinators} {Strategy}" : $"{Index} {Coordinators} {Strategy} {Fanout}";
}
