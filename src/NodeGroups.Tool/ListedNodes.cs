using System.Net.Sockets;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups.Tool;

/// <summary>
/// Reads node addresses for the CLI from a seeds folder, which can also list nodes that were killed, and connects to
/// the first of a list of addresses that accepts.
/// </summary>
internal static class ListedNodes
{
    /// <summary>The number of connection timeouts after which the search ends, because each takes seconds.</summary>
    private const int TimeoutLimit = 4;

    /// <summary>Returns the nodes of a cluster, the most recently updated first.</summary>
    /// <exception cref="ToolException">The folder cannot be read, or lists no node.</exception>
    public static IReadOnlyList<NodeAddress> Read(string folder, string clusterId)
    {
        NodeAddress[] nodes = [];
        try
        {
            nodes = [.. new SeedFolder(new ProcessSharedDisk(), folder, clusterId).Read().Select(static one => one.Node)];
        }
        catch (DirectoryNotFoundException) when (Directory.Exists(folder))
        {
            // No node of this cluster has used it yet.
        }
        catch (Exception exception) when (SeedFolder.IsProblem(exception))
        {
            throw ToolException.Usage($"The seeds folder {folder} cannot be read: {exception.Message}");
        }

        return nodes.Length > 0 ? nodes : throw new ToolException(
            ToolExitCode.Unreachable,
            $"The seeds folder {folder} lists no node of the cluster '{clusterId}'. Start a node, or specify another "
            + "cluster with --cluster. Each subfolder is named after a cluster.");
    }

    /// <summary>
    /// Connects to the first node that accepts. If none does, a failed handshake is reported in preference to other
    /// errors, because it is more informative.
    /// </summary>
    /// <param name="nodes">At least one address.</param>
    /// <param name="connect">Connects to one.</param>
    /// <param name="chosen">Receives the address to which the result or the exception refers.</param>
    public static async Task<MemberClient> ConnectAsync(
        IReadOnlyList<NodeAddress> nodes, Func<NodeAddress, Task<MemberClient>> connect, Action<NodeAddress> chosen)
    {
        List<(NodeAddress Node, Exception Cause)> failures = [];
        foreach (NodeAddress node in
            nodes.TakeWhile(_ => failures.Count(static one => one.Cause is TimeoutException) < TimeoutLimit))
        {
            try
            {
                chosen(node);
                return await connect(node);
            }
            catch (Exception exception)
                when (exception is SocketException or TimeoutException or IOException or HandshakeException)
            {
                failures.Add((node, exception));
            }
        }

        if (nodes.Count > 1 && failures.TrueForAll(
            static one => one.Cause is SocketException { SocketErrorCode: SocketError.ConnectionRefused }))
        {
            throw new ToolException(
                ToolExitCode.Unreachable, $"None of the {nodes.Count} nodes that the seeds folder lists is running.");
        }

        (NodeAddress failed, Exception cause) = failures.MaxBy(static one => one.Cause is HandshakeException);
        chosen(failed);
        throw cause;
    }
}
