using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using NodeGroups;

namespace TestChild;

/// <summary>Parents that wait to be killed, after they have printed the numbers of the processes that have to end
/// with them.</summary>
internal static class ParentProgram
{
    private const int StopSignal = 19;
    private const int StopSignalOfMac = 17;
    private const int Stopped = 2;

    public static async Task<int> RunAsync(int count)
    {
        await using Node node = await Node.StartAsync(TolerantOptions.Local());
        IReadOnlyList<NodeProcess> children = await node.All.SpawnManyAsync(count);
        return await WaitAsync(children.Select(child => child.ProcessId));
    }

    /// <summary>It joins a cluster, and its child does so through it.</summary>
    public static async Task<int> RunInClusterAsync(string seed)
    {
        NodeOptions options = TolerantOptions.Local();
        options.Name = "killed";
        options.Seeds.Add(NodeAddress.Parse(seed));
        await using Node node = await Node.StartAsync(options);
        NodeProcess child = await node.SpawnAsync();
        return await WaitAsync([child.ProcessId]);
    }

    /// <summary>Its child has started a process that is no node.</summary>
    public static async Task<int> RunWithGrandchildAsync()
    {
        await using Node node = await Node.StartAsync(TolerantOptions.Local());
        TaskCompletionSource<string> said = new(TaskCreationOptions.RunContinuationsAsynchronously);
        NodeProcess child = await node.SpawnAsync(new NodeProcessOptions
        {
            StartAction = "grandchild",
            Output = line => said.TrySetResult(line.Text),
        });
        string grandchild = (await said.Task).Split(' ')[1];
        return await WaitAsync([child.ProcessId, int.Parse(grandchild, CultureInfo.InvariantCulture)]);
    }

    /// <summary>Its child has been stopped by SIGSTOP. In a session of its own, since the first process of a container,
    /// which takes over the child, may be of this one; then the system would not wake the child.</summary>
    public static async Task<int> RunWithStoppedAsync()
    {
        _ = BeginSession();
        await using Node node = await Node.StartAsync(TolerantOptions.Local());
        NodeProcess child = await node.SpawnAsync();
        _ = Send(child.ProcessId, OperatingSystem.IsMacOS() ? StopSignalOfMac : StopSignal);
        _ = Wait(child.ProcessId, out _, Stopped);
        return await WaitAsync([child.ProcessId]);
    }

    /// <summary>Its child does not end by itself.</summary>
    public static async Task<int> RunWithStubbornAsync()
    {
        await using Node node = await Node.StartAsync(TolerantOptions.Local());
        NodeProcess child = await node.SpawnAsync(new NodeProcessOptions { StartAction = "stubborn" });
        return await WaitAsync([child.ProcessId]);
    }

    /// <summary>Its child does not come to be a host.</summary>
    public static async Task<int> RunWithHangingAsync()
    {
        await using Node node = await Node.StartAsync(TolerantOptions.Local());
        await node.SpawnAsync(new NodeProcessOptions { Arguments = ["hang"], Launcher = new PrintingLauncher() });
        return 0;
    }

    /// <summary>It stops its child and ends with 0 when that was in order.</summary>
    public static async Task<int> RunUntilStoppedAsync()
    {
        // Here the runtime looks at its signals, in a terminal at the latest before the first line.
        using Process earlier = Process.Start("true");
        Console.WriteLine("starts");
        await using Node node = await Node.StartAsync(TolerantOptions.Local());
        NodeProcess child = await node.SpawnAsync();
        NodeStopResult result = await child.StopAsync();
        return result.IsGraceful ? 0 : 1;
    }

    private static async Task<int> WaitAsync(IEnumerable<int> processes)
    {
        Console.WriteLine(string.Join(' ', processes));
        await Task.Delay(Timeout.Infinite);
        return 0;
    }

    [DllImport("libc", EntryPoint = "setsid")]
    private static extern int BeginSession();

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Send(int process, int signal);

    [DllImport("libc", EntryPoint = "waitpid")]
    private static extern int Wait(int process, out int status, int options);

    /// <summary>Prints the number of each process that it has started.</summary>
    private sealed class PrintingLauncher : INodeLauncher
    {
        public async ValueTask<LaunchedNode> LaunchAsync(
            NodeLaunch launch, CancellationToken cancellationToken = default)
        {
            LaunchedNode child = await NodeLaunchers.Process.LaunchAsync(launch, cancellationToken);
            Console.WriteLine(child.ProcessId);
            return child;
        }
    }
}
