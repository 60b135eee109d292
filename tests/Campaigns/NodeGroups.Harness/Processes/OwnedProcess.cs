using System.Diagnostics;

namespace NodeGroups.Harness;

/// <summary>A child process whose disposal kills it and its descendants, also stopped ones. On Linux, that includes
/// descendants whose parent has ended.</summary>
/// <remarks>The disposal of a plain <see cref="Process"/> leaves the child of a failed test running.</remarks>
public sealed class OwnedProcess : Process
{
    private static readonly EnvironmentMark s_markOfAll = new();
    private static readonly Lock s_lock = new();
    private static readonly HashSet<OwnedProcess> s_undisposed = [];
    private static volatile bool s_isEnding;

    private readonly EnvironmentMark _mark = new();

    private OwnedProcess()
    {
    }

    public static OwnedProcess Launch(string program, IEnumerable<string> arguments) =>
        Launch(new ProcessStartInfo(program, arguments));

    /// <param name="start">The program. It gets a further variable, so use it for one process only.</param>
    public static OwnedProcess Launch(ProcessStartInfo start)
    {
        if (s_isEnding)
        {
            throw new InvalidOperationException("This program is ending, and starts no more processes.");
        }

        OwnedProcess process = new() { StartInfo = start };
        start.Environment[process._mark.Variable] = "1";
        process.Start();
        lock (s_lock)
        {
            s_undisposed.Add(process);
        }

        return process;
    }

    /// <summary>Lets <see cref="KillAll"/> also find, on Linux, the processes that other code starts from now on, such
    /// as child nodes and browsers.</summary>
    public static void MarkAllChildren() => Environment.SetEnvironmentVariable(s_markOfAll.Variable, "1");

    /// <summary>Refuses further children, because this program is about to end.</summary>
    public static void RefuseLaunches() => s_isEnding = true;

    /// <summary>Kills all children. A process that a test runner reuses can start others afterwards.</summary>
    public static void KillAll()
    {
        lock (s_lock)
        {
            foreach (OwnedProcess process in s_undisposed)
            {
                process.KillWithDescendants();
            }
        }

        s_markOfAll.KillMarked();
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            End();
        }

        base.Dispose(disposing);
    }

    private void End()
    {
        lock (s_lock)
        {
            if (!s_undisposed.Remove(this))
            {
                return;
            }

            KillWithDescendants();
        }

        // Its files and ports are free only afterwards.
        WaitForExit();
    }

    private void KillWithDescendants()
    {
        // The mark alone would miss a program that overwrites its environment, as nginx does.
        if (!HasExited)
        {
            try
            {
                Kill(entireProcessTree: true);
            }
            catch (ArgumentOutOfRangeException)
            {
                // Under Wine, the search for descendants can meet a process without a valid start time.
                Kill();
            }
        }

        _mark.KillMarked();
    }
}
