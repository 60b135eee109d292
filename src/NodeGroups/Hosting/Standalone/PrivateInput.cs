using Microsoft.Win32.SafeHandles;

namespace NodeGroups.Processes;

/// <summary>
/// On Unix, keeps the programs that a child node starts from inheriting its standard input. They could otherwise read
/// the parent's messages to the node.
/// </summary>
internal static class PrivateInput
{
    private const int Input = 0;

    /// <summary>Returns standard input. On Unix, all other readers get <c>/dev/null</c> from then on.</summary>
    public static Stream Take()
    {
        // Whether the console's stream has a descriptor of its own depends on the version of .NET.
        if (OperatingSystem.IsWindows() || SystemCalls.DuplicatePrivately(Input) is not (>= 0 and int own))
        {
            return Console.OpenStandardInput();
        }

        // The File class would delay a child's startup by two milliseconds.
        int nothing = SystemCalls.OpenToRead(in "/dev/null\0"u8[0]);
        if (nothing > Input)
        {
            _ = SystemCalls.Replace(nothing, Input);
            _ = SystemCalls.Close(nothing);
        }

        return new FileStream(new SafeFileHandle(own, ownsHandle: true), FileAccess.Read, bufferSize: 0);
    }
}
