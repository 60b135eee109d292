using System.ComponentModel;
using System.Runtime.InteropServices;

namespace NodeGroups.Harness;

/// <summary>Stops, continues and ends a child process on Linux or macOS.</summary>
public static class ProcessSignals
{
    /// <summary>Well below the silence after which a publisher leaves a member behind.</summary>
    private static readonly TimeSpan ThrottlePause = TimeSpan.FromMilliseconds(60);
    private static readonly TimeSpan ThrottleRun = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);

    private static int StopSignal => OperatingSystem.IsLinux() ? 19 : 17;

    /// <summary>Sends SIGSTOP. On Linux, it also waits for the effect: all threads of the process continue until one
    /// of them has received the signal.</summary>
    public static void Stop(int process)
    {
        Send(process, StopSignal);
        if (OperatingSystem.IsLinux())
        {
            SpinWait.SpinUntil(() => !ProcessStat.Read(process).IsRunning, StopTimeout);
        }
    }

    public static void Continue(int process) => Send(process, OperatingSystem.IsLinux() ? 18 : 19);

    public static void Terminate(int process) => Send(process, 15);

    public static void HangUp(int process) => Send(process, 1);

    public static void Interrupt(int process) => Send(process, 2);

    public static void Kill(int process) => Send(process, 9);

    /// <summary>Lets a process run for a small part of the time, as a container's CPU limit does.</summary>
    public static async Task ThrottleAsync(int process, Task until)
    {
        while (!until.IsCompleted)
        {
            Send(process, StopSignal);
            await Task.Delay(ThrottlePause);
            Continue(process);
            await Task.Delay(ThrottleRun);
        }
    }

    private static void Send(int process, int signal)
    {
        if (Kill(process, signal) != 0)
        {
            throw new Win32Exception();
        }
    }

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Kill(int process, int signal);
}
