using System.ComponentModel;
using System.Globalization;
using System.Text;

namespace NodeGroups.Harness;

/// <summary>A variable with a unique name, which a process inherits from its parent. It identifies a descendant that
/// is outside the process tree, because its parent has ended.</summary>
/// <remarks>A process group cannot do that: child nodes create groups of their own.</remarks>
internal sealed class EnvironmentMark
{
    public string Variable { get; } = $"HARNESS_MARK_{Guid.NewGuid():N}";

    /// <summary>Kills the processes that were started with the variable. Only Linux can find them.</summary>
    public void KillMarked()
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        // A process can start another one between the search and its end.
        HashSet<int> killed = [];
        while (FindMarked().Except(killed).ToArray() is { Length: > 0 } found)
        {
            Array.ForEach(found, Kill);
            killed.UnionWith(found);
        }
    }

    private static void Kill(int process)
    {
        try
        {
            ProcessSignals.Kill(process);
        }
        catch (Win32Exception)
        {
            // It has ended meanwhile.
        }
    }

    private IEnumerable<int> FindMarked()
    {
        long ownStart = ProcessStat.Read(Environment.ProcessId).StartTicks;
        foreach (string folder in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out int process)
                && IsMarked(process, ownStart))
            {
                yield return process;
            }
        }
    }

    private bool IsMarked(int process, long ownStart)
    {
        try
        {
            // A process that is older than this one is no descendant.
            return ProcessStat.Read(process).StartTicks >= ownStart
                && File.ReadAllText($"/proc/{process}/environ", Encoding.Latin1)
                    .Contains($"{Variable}=", StringComparison.Ordinal);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // It has ended, or belongs to another user.
            return false;
        }
    }
}
