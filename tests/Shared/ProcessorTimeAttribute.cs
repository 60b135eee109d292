using System.Globalization;
using NUnit.Framework.Interfaces;

[assembly: NodeGroups.Tests.ProcessorTime]

namespace NodeGroups.Tests;

/// <summary>Records the processor time of a project's tests and their child processes, for the gate's budget. It appends
/// a line to a file in the folder that <c>NODEGROUPS_TEST_TIMES</c> names, and only on Linux.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class ProcessorTimeAttribute : Attribute, ITestAction
{
    private const double TicksPerSecond = 100;

    // Positions in /proc/ID/stat after the program's name.
    private const int ParentField = 1;
    private static readonly Range s_timeFields = 11..15;

    public ActionTargets Targets => ActionTargets.Suite;

    public void BeforeTest(ITest test)
    {
    }

    public void AfterTest(ITest test)
    {
        if (!OperatingSystem.IsLinux() || Environment.GetEnvironmentVariable("NODEGROUPS_TEST_TIMES") is not { } folder)
        {
            return;
        }

        // A process's own times include the children that have ended, but not the shared processes of virtual runs.
        string self = Environment.ProcessId.ToString(CultureInfo.InvariantCulture);
        long ticks = Directory.EnumerateDirectories("/proc").Select(ReadStatus)
            .Where(fields => fields is not null && fields[ParentField] == self)
            .Append(ReadStatus("/proc/self"))
            .Sum(static fields => fields![s_timeFields].Sum(static time => long.Parse(time, CultureInfo.InvariantCulture)));
        File.AppendAllText(
            Path.Combine(folder, $"{Path.GetFileNameWithoutExtension(test.Name)}.seconds"),
            string.Create(CultureInfo.InvariantCulture, $"{ticks / TicksPerSecond}\n"));
    }

    private static string[]? ReadStatus(string process)
    {
        try
        {
            string line = File.ReadAllText(Path.Combine(process, "stat"));
            return line[(line.LastIndexOf(')') + 2)..].Split(' ');
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null; // It is no process, has just ended, or belongs to another user.
        }
    }
}
