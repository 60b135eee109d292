using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Values;

/// <summary>Declares the command <c>values</c>.</summary>
internal static class ValuesCommand
{
    private const string Description = """
        Measures shared values in this process, over TCP on loopback: how soon a change is visible on all nodes, and
        what a joining node needs to get a full copy.

        With --redis, it starts that server on a free port, and measures SET with PUBLISH to as many subscribers in
        turns with the nodes.
        """;

    public static Command Create()
    {
        Option<int> nodes = Declare.Number("--nodes", "The number of nodes that see each change.", 10, 2, 200);
        Option<int> changes = Declare.Number("--changes", "The changes that are measured.", 2000, 10, 1_000_000);
        Option<int> entries = Declare.Number("--entries", "The most entries that a node fetches.", 16_384, 16, 16_384);
        Option<string> redis = Declare.Text("--redis", "The path of the program redis-server.");
        Command command = new("values", Description) { nodes, changes, entries, redis };
        command.SetAction(async arguments =>
        {
            await FirstCopyTime.RunAsync(arguments.GetValue(entries));
            await ChangeTime.RunAsync(
                arguments.GetValue(nodes), arguments.GetValue(changes), arguments.GetValue(redis));
        });
        return command;
    }
}
