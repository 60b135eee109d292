using System.Text.Json;
using NodeGroups.Harness;

namespace NodeGroups.Experiments;

/// <summary>The report of one run of <c>samples/Cluster</c>.</summary>
internal sealed class SampleRun(int nodes, JsonElement report)
{
    public int Nodes => nodes;

    public NodeCost Cost =>
        new(nodes, this["rest", "connections"], this["rest", "bytesPerSecond"], this["rest", "heapKiB"]);

    /// <summary>Gets a figure of a step, by their names in the sample's JSON.</summary>
    public double this[string step, string figure] => report.GetProperty(step).GetProperty(figure).GetDouble();

    /// <summary>Runs the sample in a new process. Its progress goes to this one's standard error.</summary>
    /// <returns>Null if the run has failed, for which the sample gives the reason.</returns>
    public static async Task<SampleRun?> RunAsync(int nodes, int restSeconds)
    {
        using RunningProgram sample = new(
            new BuiltProgram("Cluster").Prepare(["--nodes", $"{nodes}", "--rest", $"{restSeconds}", "--json"]));
        if (await sample.WaitForExitAsync() != 0)
        {
            return null;
        }

        return new SampleRun(nodes, JsonElement.Parse(string.Join('\n', sample.Lines)));
    }
}
