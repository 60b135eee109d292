using System.Diagnostics;

namespace NodeGroups.Harness;

/// <summary>How this program starts itself again, as something else.</summary>
public static class SelfStart
{
    public static ProcessStartInfo Create(params IEnumerable<string> arguments)
    {
        string self = Environment.ProcessPath!;
        bool runtime = Path.GetFileNameWithoutExtension(self) == "dotnet";
        string[] program = runtime ? [Environment.GetCommandLineArgs()[0]] : [];
        return new ProcessStartInfo(self, [.. program, .. arguments]);
    }
}
