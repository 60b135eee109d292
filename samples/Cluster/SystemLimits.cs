using System.Globalization;

namespace Cluster;

/// <summary>Checks before the launch that this process has enough file descriptors and memory for all nodes.</summary>
internal static class SystemLimits
{
    private const string LimitsFile = "/proc/self/limits";
    private const string OpenFiles = "Max open files";

    /// <returns>A sentence about the limit that is too low; null if there is none.</returns>
    public static string? FindProblem(ClusterArguments arguments)
    {
        if (arguments.Mode != ClusterMode.InProcess)
        {
            return null;
        }

        // In a small run, any node may broadcast or call. In a large one, a node has a listener, eight neighbours, both
        // ends of a connection to the seed node and to the sender of broadcasts, and a few to spare.
        long nodes = arguments.Nodes + arguments.Join;
        long descriptors = 200 + (nodes * (arguments.IsLarge ? 18 : nodes));
        if (ReadDescriptorLimit() is { } limit && limit < descriptors)
        {
            return $"{nodes} nodes need about {descriptors} file descriptors, but this process may have {limit}. "
                + "Raise the limit with 'ulimit -n', or start fewer nodes.";
        }

        // Each node has a record of every other, and its tags.
        long memory = nodes * nodes * (arguments.Tags ? 2500 : 1700);
        long available = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        return available >= memory
            ? null
            : $"{nodes} nodes need about {memory >> 20} MiB of memory, but this process may have {available >> 20}. "
                + "Start fewer nodes.";
    }

    /// <summary>Returns whether the descriptors may run out unless idle connections close early. Each batch of new
    /// nodes changes the neighbours of all, and a node would keep up to 32 connections for five minutes.</summary>
    public static bool AreDescriptorsScarce(ClusterArguments arguments) =>
        arguments is { Mode: ClusterMode.InProcess, IsLarge: true }
        && ReadDescriptorLimit() < 32L * (arguments.Nodes + arguments.Join);

    /// <returns>The limit on Linux; null elsewhere, or if there is none.</returns>
    private static long? ReadDescriptorLimit()
    {
        string? line = File.Exists(LimitsFile)
            ? File.ReadLines(LimitsFile).FirstOrDefault(one => one.StartsWith(OpenFiles, StringComparison.Ordinal))
            : null;
        string? soft = line?[OpenFiles.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[0];
        return long.TryParse(soft, CultureInfo.InvariantCulture, out long limit) ? limit : null;
    }
}
