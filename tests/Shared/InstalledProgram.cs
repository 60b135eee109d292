using System.ComponentModel;
using System.Diagnostics;
using NodeGroups.Harness;

namespace NodeGroups.Tests;

/// <summary>Starts programs that a machine with only the .NET SDK may lack.</summary>
internal static class InstalledProgram
{
    /// <summary>Starts the program, or skips the test if it is not installed.</summary>
    public static Process Launch(ProcessStartInfo start)
    {
        try
        {
            return OwnedProcess.Launch(start);
        }
        catch (Win32Exception)
        {
            throw new IgnoreException($"{start.FileName} is not installed.");
        }
    }
}
