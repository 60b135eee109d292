// Nodes in one process, which measure streams for the trial "rates". The program is built against the newest release,
// too, so it uses only what that has.
//   StreamNodes NODES    follows lines of input, "STRATEGY PUBLISHERS SECONDS", and answers each with a line of JSON
using System.Globalization;
using System.Text.Json;
using NodeGroups;
using NodeGroups.StreamHost;

int count = int.Parse(args[0], CultureInfo.InvariantCulture);
List<Node> nodes = [await Node.StartAsync(new NodeOptions { Name = "n0" })];
while (nodes.Count < count)
{
    nodes.Add(await Node.StartAsync(new NodeOptions { Name = $"n{nodes.Count}", Seeds = { nodes[0].Address } }));
}

for (int number = 1; Console.ReadLine()?.Split(' ') is [var strategy, var publishers, var seconds]; number++)
{
    MeasuredStream stream = await MeasuredStream.JoinAsync(nodes, $"stream{number}", strategy);
    StreamFigures figures = await stream.MeasureAsync(
        int.Parse(publishers, CultureInfo.InvariantCulture),
        TimeSpan.FromSeconds(double.Parse(seconds, CultureInfo.InvariantCulture)));
    await stream.LeaveAsync();
    Console.WriteLine(JsonSerializer.Serialize(figures));
}

await Task.WhenAll(nodes.Select(static node => node.DisposeAsync().AsTask()));
