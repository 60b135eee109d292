using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace NodeGroups.Processes;

/// <summary>
/// Detects that standard input has closed, which usually means that the parent process has exited, and kills this
/// process if it is still running 4 seconds later. A dedicated thread reads the input, so that a busy thread pool
/// cannot delay it.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The buffer holds only memory, and lives as long as the process.")]
internal sealed class ParentWatch
{
    /// <summary>How long this process may run after the end of its input.</summary>
    public static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(4);

    private readonly InputBuffer _received = new();
    private readonly bool _endsGroup;
    private volatile bool _hasEnded;

    private ParentWatch(bool endsGroup) => _endsGroup = endsGroup;

    /// <summary>Whether the input has ended.</summary>
    public bool HasEnded => _hasEnded;

    /// <summary>The messages of the parent.</summary>
    public Stream Stream => _received;

    /// <summary>Starts the thread.</summary>
    /// <param name="input">Standard input.</param>
    /// <param name="endsGroup">Whether to kill the processes that this one has started, too, as no parent is left to do
    /// so.</param>
    public static ParentWatch Start(Stream input, bool endsGroup)
    {
        ParentWatch watch = new(endsGroup);
        new Thread(() => watch.Run(input)) { IsBackground = true, Name = "NodeGroups parent watch" }.Start();
        return watch;
    }

    private void Run(Stream input)
    {
        byte[] buffer = new byte[4096];
        while (Read(input, buffer) is > 0 and int count)
        {
            _received.Add(buffer.AsSpan(0, count));
        }

        _hasEnded = true;
        if (_endsGroup)
        {
            AppDomain.CurrentDomain.ProcessExit += static (_, _) => ProcessGroup.KillIfShared();
        }

        _received.End();
        using ManualResetEventSlim never = new();
        never.Wait(ExitTimeout);
        if (_endsGroup)
        {
            ProcessGroup.End();
        }

        using Process self = Process.GetCurrentProcess();
        self.Kill();
        if (!OperatingSystem.IsWindows())
        {
            // Process 1 of a container does not receive this signal.
            SystemCalls.Exit(NodeExitCode.Killed);
        }
    }

    private static int Read(Stream input, byte[] buffer)
    {
        try
        {
            return input.Read(buffer);
        }
        catch (IOException)
        {
            return 0;
        }
    }
}
