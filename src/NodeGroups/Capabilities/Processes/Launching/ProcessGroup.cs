using System.Diagnostics;
using System.Globalization;

namespace NodeGroups.Processes;

/// <summary>The process group of a child on Unix, to which the processes belong that it starts. The child or its
/// parent kills what is left of the group. The system also wakes a suspended child when its parent ends. On Windows,
/// these methods do nothing.
/// </summary>
internal static class ProcessGroup
{
    /// <summary>Creates a group for this process, unless it has one. Not in a terminal, which only the group in the
    /// foreground can use.</summary>
    public static void Create()
    {
        if (!OperatingSystem.IsWindows() && Console.IsInputRedirected)
        {
            _ = SystemCalls.SetGroup(0, 0);
        }
    }

    /// <summary>Kills a child of this process and its group, if it has created one.</summary>
    public static void Kill(int child)
    {
        _ = SystemCalls.Send(-child, SystemCalls.KillSignal);
        _ = SystemCalls.Send(child, SystemCalls.KillSignal);
    }

    /// <summary>Kills the rest of the group of a child that has exited. Its id is free then, or still used by the
    /// group.</summary>
    public static void EndRest(int child)
    {
        // The system does not reuse the id of a group. If a process has this id, the group is gone.
        if (!OperatingSystem.IsWindows() && SystemCalls.GetGroup(child) < 0)
        {
            _ = SystemCalls.Send(-child, SystemCalls.KillSignal);
        }
    }

    /// <summary>Kills the group that this process has created, and with it this process.</summary>
    public static void End()
    {
        if (!OperatingSystem.IsWindows() && SystemCalls.GetGroup(0) == Environment.ProcessId)
        {
            _ = SystemCalls.Send(0, SystemCalls.KillSignal);
        }
    }

    /// <summary>Does the same if the group has other processes. Otherwise this process keeps its exit code.</summary>
    public static void KillIfShared()
    {
        if (!OperatingSystem.IsWindows() && Processes().Any(IsOther))
        {
            End();
        }
    }

    private static bool IsOther(int id) =>
        id != Environment.ProcessId && SystemCalls.GetGroup(id) == Environment.ProcessId;

    /// <summary>Returns the ids of all processes. On Linux it reads only folder names, as many children may exit at
    /// once.</summary>
    private static IEnumerable<int> Processes()
    {
        if (!OperatingSystem.IsLinux())
        {
            return Process.GetProcesses().Select(process => process.Id);
        }

        return Directory.EnumerateDirectories("/proc")
            .Select(folder => int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out int id) ? id : 0)
            .Where(id => id > 0);
    }
}
