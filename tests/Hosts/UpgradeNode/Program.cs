// Nodes of a cluster whose versions are mixed. The program is built against the newest release, too, so it uses only
// what that has. Each node prints its address and id when it has started, and what it saw when it has left.
//   nodegroups-upgradenode NAME [SEED...]    runs one node until the input ends
//   nodegroups-upgradenode --many            follows lines of input: "start NAME [SEED...]" and "stop NAME"
//   nodegroups-upgradenode --capabilities    prints the capabilities that it checks, one on each line
// With UPGRADE_DATA_FOLDER, the one node also uses those capabilities, and answers each line of input, a CheckRequest.
using NodeGroups.UpgradeHost;

if (args is ["--capabilities"])
{
    Array.ForEach(Enum.GetNames<Capability>(), Console.WriteLine);
    return;
}

if (Environment.GetEnvironmentVariable("UPGRADE_DATA_FOLDER") is { Length: > 0 } dataFolder)
{
    await WebInstance.RunAsync(args[0], args[1..], dataFolder);
    return;
}

if (args is not ["--many"])
{
    await using BusyNode only = await BusyNode.StartAsync(args[0], args[1..]);
    Console.WriteLine(only);
    await Console.In.ReadToEndAsync();
    Console.WriteLine(await only.StopAsync());
    return;
}

Dictionary<string, BusyNode> nodes = [];
while (Console.ReadLine()?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var command, var name, .. var seeds])
{
    if (command == "start")
    {
        nodes.Add(name, await BusyNode.StartAsync(name, seeds));
        Console.WriteLine(nodes[name]);
    }
    else if (nodes.Remove(name, out BusyNode? node))
    {
        await using (node)
        {
            Console.WriteLine(await node.StopAsync());
        }
    }
}
