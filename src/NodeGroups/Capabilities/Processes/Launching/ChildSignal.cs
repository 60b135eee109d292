using System.Runtime.InteropServices;

namespace NodeGroups.Processes;

/// <summary>Ensures that this process receives SIGCHLD, by which Linux reports the exit of a child process.</summary>
/// <remarks>If the signal was inherited as ignored or blocked, the .NET runtime leaves it so, and process objects never
/// report an exit.</remarks>
internal static class ChildSignal
{
    private const int Signal = 17;
    private const int ContinueSignal = 18;
    private const int Default = 0;
    private const int Ignored = 1;

    /// <summary>At least the size of the system's structures.</summary>
    private const int StructureBytes = 256;

    private static readonly Lazy<bool> s_wasIgnored = new(Receive);
    private static readonly Lazy<bool> s_isHandled = new(Handle);

    /// <summary>Unblocks the signal. Call it before the first process starts.</summary>
    public static void EnsureReceived() => _ = OperatingSystem.IsLinux() && s_wasIgnored.Value;

    /// <summary>Makes the runtime handle the signal. Call it after the first process has started.</summary>
    public static void EnsureHandled() => _ = OperatingSystem.IsLinux() && s_wasIgnored.Value && s_isHandled.Value;

    private static bool Receive()
    {
        bool isIgnored = HandlerOf(Signal, out _) == Ignored;
        if (isIgnored)
        {
            _ = SystemCalls.SetAction(Signal, new byte[StructureBytes], null);
        }

        byte[] mask = new byte[StructureBytes];
        const int BitIndex = Signal - 1;
        if (SystemCalls.SetMask(SystemCalls.Unblock, null, mask) == 0
            && (mask[BitIndex / 8] & (1 << (BitIndex % 8))) != 0)
        {
            // All threads block the signal. One thread that receives it is enough.
            new Thread(ReceiveHere) { IsBackground = true, Name = "NodeGroups child signal" }.Start();
        }

        return isIgnored;
    }

    /// <summary>In a terminal, the runtime has already installed its handlers, except for ignored signals. It uses one
    /// handler for all signals, so SIGCONT's handler is copied to SIGCHLD.</summary>
    private static bool Handle() =>
        HandlerOf(Signal, out _) == Default
        && HandlerOf(ContinueSignal, out byte[] action) is not (Default or Ignored)
        && SystemCalls.SetAction(Signal, action, null) == 0;

    private static nint HandlerOf(int signal, out byte[] action)
    {
        action = new byte[StructureBytes];
        return SystemCalls.SetAction(signal, null, action) == 0 ? MemoryMarshal.Read<nint>(action) : Default;
    }

    private static void ReceiveHere()
    {
        byte[] mask = new byte[StructureBytes];
        mask[(Signal - 1) / 8] = 1 << ((Signal - 1) % 8);
        _ = SystemCalls.SetMask(SystemCalls.Unblock, mask, null);
        using ManualResetEventSlim never = new();
        never.Wait();
    }
}
