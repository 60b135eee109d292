using System.Runtime.InteropServices;

namespace NodeGroups.Processes;

/// <summary>A pipe that makes Linux kill another process when this process exits. It carries no data.</summary>
/// <remarks>At the exit, the kernel closes one end first, and sends SIGKILL to the registered owner of the other
/// end.</remarks>
internal sealed class SignalPipe : IDisposable
{
    private const int CloseOnExec = 0x80000;
    private const int SetFlags = 4;
    private const int SetOwner = 8;
    private const int SetSignal = 10;
    private const int SendsSignal = 0x2000;

    private readonly int[] _ends = new int[2];
    private readonly bool _isOpen;

    /// <param name="owner">A process id, or the negative id of a group. The system remembers the process, not its
    /// id.</param>
    public SignalPipe(int owner)
    {
        _isOpen = Open(_ends, CloseOnExec) == 0;
        if (_isOpen)
        {
            foreach (int end in _ends)
            {
                _ = Control(end, SetOwner, owner);
                _ = Control(end, SetSignal, SystemCalls.KillSignal);
                _ = Control(end, SetFlags, SendsSignal);
            }
        }
    }

    /// <summary>Closes the pipe without a signal.</summary>
    public void Dispose()
    {
        if (_isOpen)
        {
            Array.ForEach(_ends, static end => _ = Control(end, SetFlags, 0));
            Array.ForEach(_ends, static end => _ = SystemCalls.Close(end));
        }
    }

    [DllImport("libc", EntryPoint = "pipe2")]
    private static extern int Open(int[] ends, int flags);

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Control(int descriptor, int command, nint value);
}
