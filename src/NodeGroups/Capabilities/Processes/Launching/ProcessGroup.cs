using System.Diagnostics;
using System.Globalization;

namespace NodeGroups.Processes;

/// <summary>Manages a child node's Unix process group, so that the child or its parent can kill the processes that the
/// child leaves behind.</summary>
/// <remarks>The group also makes the system wake a suspended child when its parent exits. On Windows, these methods do
/// nothing.</remarks>
internal static class ProcessGroup
{
    /// <summary>Creates a group for this process, unless its input is a terminal, which only the foreground group can
    /// use.</summary>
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

    /// <summary>Kills the processes that remain in the group of an exited child.</summary>
    public static void KillRemaining(int child)
    {
        // The system does not reuse an id while its group exists. So if a process has this id, the group is gone.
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

    /// <summary>Calls <see cref="End"/> if the group has other processes. Otherwise this process keeps its exit
    /// code.</summary>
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
