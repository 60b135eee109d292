using Microsoft.Win32.SafeHandles;

namespace NodeGroups.Processes;

/// <summary>Keeps the pipe from the parent private. Programs that this process starts inherit standard input, and could
/// read the node's messages.</summary>
internal static class PrivateInput
{
    private const int Input = 0;

    /// <summary>Returns standard input. On Unix, it is empty for others from now on.</summary>
    public static Stream Take()
    {
        // Whether the console's stream has a descriptor of its own depends on the version of .NET.
        if (OperatingSystem.IsWindows() || SystemCalls.DuplicatePrivately(Input) is not (>= 0 and int own))
        {
            return Console.OpenStandardInput();
        }

        // File would delay the start of a child by two milliseconds.
        int nothing = SystemCalls.OpenToRead(in "/dev/null\0"u8[0]);
        if (nothing > Input)
        {
            _ = SystemCalls.Replace(nothing, Input);
            _ = SystemCalls.Close(nothing);
        }

        return new FileStream(new SafeFileHandle(own, ownsHandle: true), FileAccess.Read, bufferSize: 0);
    }
}
