using System.Runtime.InteropServices;
using System.Text;

namespace NodeGroups.Tool;

/// <summary>
/// The CLI's standard output and error. Except on Windows, it detects closed descriptors and broken pipes, which
/// <see cref="Console"/> hides.
/// </summary>
internal static class StandardStreams
{
    private const int OutputDescriptor = 1;
    private const int ErrorDescriptor = 2;

    // Linux, macOS and the BSDs agree on these values.
    private const int GetDescriptorFlags = 1;
    private const int CloseOnExec = 1;
    private const short PollOut = 0x4;
    private const short PollError = 0x8;
    private const short PollHangUp = 0x10;

    public static TextWriter Output => IsInherited(OutputDescriptor) ? Console.Out : new ClosedWriter();

    public static TextWriter Error => IsInherited(ErrorDescriptor) ? Console.Error : TextWriter.Null;

    /// <summary>Returns false if the output is a pipe whose reader has ended. The console ignores that error.</summary>
    public static bool HasReader()
    {
        PollRequest request = new() { Descriptor = OutputDescriptor, Wanted = PollOut };
        return OperatingSystem.IsWindows()
            || Poll(ref request, count: 1, milliseconds: 0) <= 0
            || (request.Found & (PollError | PollHangUp)) == 0;
    }

    /// <summary>
    /// Returns whether a descriptor came from the parent process. If it was closed at startup, the runtime reuses its
    /// number for a file that must not be written to. Only the runtime's descriptors have the close-on-exec flag.
    /// </summary>
    private static bool IsInherited(int descriptor) =>
        OperatingSystem.IsWindows() || (Control(descriptor, GetDescriptorFlags) & CloseOnExec) == 0;

    [DllImport("libc", EntryPoint = "poll")]
    private static extern int Poll(ref PollRequest request, nuint count, int milliseconds);

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Control(int descriptor, int command);

    [StructLayout(LayoutKind.Sequential)]
    private struct PollRequest
    {
        public int Descriptor;
        public short Wanted;
        public short Found;
    }

    private sealed class ClosedWriter : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => throw new IOException("The stream is closed.");
    }
}
