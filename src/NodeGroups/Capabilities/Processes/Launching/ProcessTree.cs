using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace NodeGroups.Processes;

/// <summary>Finds and kills the descendants of a process, even if they have left its <see cref="ProcessGroup"/>. The
/// search works only on Linux.</summary>
internal static class ProcessTree
{
    private const int Limit = 4096;
    private const int FieldsBetweenStateAndStart = 19;

    /// <summary>Returns the descendants of a process, the nearest first.</summary>
    public static IReadOnlyList<ProcessIdentity> Descendants(int id)
    {
        List<ProcessIdentity> found = [];
        if (!OperatingSystem.IsLinux())
        {
            return found;
        }

        Queue<int> open = new([id]);
        while (found.Count < Limit && open.TryDequeue(out int parent))
        {
            foreach (int child in Children(parent))
            {
                if (Find(child) is { } identity)
                {
                    found.Add(identity);
                    open.Enqueue(child);
                }
            }
        }

        return found;
    }

    /// <summary>Returns the process with this id; null if there is none.</summary>
    public static ProcessIdentity? Find(int id)
    {
        // "pid (name) state ppid ...": the name may hold anything, so the fields are counted behind its last bracket.
        string? text = Read($"/proc/{id}/stat");
        string[] fields = Split(text?[(text.LastIndexOf(')') + 1)..]);
        return fields.Length > FieldsBetweenStateAndStart && fields[0] is not ("Z" or "X")
            && ulong.TryParse(fields[FieldsBetweenStateAndStart], CultureInfo.InvariantCulture, out ulong ticks)
                ? new ProcessIdentity(id, ticks)
                : null;
    }

    /// <summary>Kills a process, unless its id has been reused.</summary>
    /// <returns>Whether it was killed.</returns>
    public static bool Kill(ProcessIdentity identity)
    {
        if (Find(identity.Id) != identity)
        {
            return false;
        }

        try
        {
            using Process process = Process.GetProcessById(identity.Id);
            process.Kill();
            return true;
        }
        catch (Exception exception) when (exception is ArgumentException or InvalidOperationException or Win32Exception)
        {
            return false;
        }
    }

    /// <summary>Kills a process and the descendants that the runtime finds, on any system.</summary>
    public static void KillWithDescendants(Process process)
    {
        try
        {
            process.Kill(entireProcessTree: true);
        }
        catch (ArgumentOutOfRangeException)
        {
            // The runtime first reads the start time of every process on the machine. Under Wine, such a time can be
            // invalid, which must not prevent the kill.
            process.Kill();
        }
    }

    private static IEnumerable<int> Children(int id)
    {
        string tasks = $"/proc/{id}/task";
        string[] threads = [];
        try
        {
            threads = Directory.GetDirectories(tasks);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // It has ended.
        }

        foreach (string thread in threads)
        {
            foreach (string child in Split(Read($"{thread}/children")))
            {
                yield return int.Parse(child, CultureInfo.InvariantCulture);
            }
        }
    }

    private static string[] Split(string? text) => text?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];

    private static string? Read(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
