using NodeGroups.Testing;

namespace NodeGroups.Tests;

/// <summary>Reads the log of a test cluster by event ID. A check for an absent text would pass forever once the message
/// is reworded.</summary>
internal static class ClusterLog
{
    /// <summary>Returns the lines of the transcript that have one of the event IDs.</summary>
    public static string[] FindEvents(this TestCluster cluster, params int[] ids) =>
        [.. cluster.Lines.Where(line => ids.Contains(line.EventId)).Select(static line => line.Text)];
}
