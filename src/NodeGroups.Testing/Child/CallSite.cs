using System.Diagnostics;
using System.Reflection;

namespace NodeGroups.Testing;

/// <summary>Finds the place in the application from which this thread was called.</summary>
internal static class CallSite
{
    private const int FrameLimit = 8;

    /// <summary>Returns the lines of a stack, each after a line break: the method of .NET that the application has
    /// called, and the application's frames that led there.</summary>
    public static string Describe()
    {
        StackFrame[] frames = new StackTrace(fNeedFileInfo: true).GetFrames();
        int first = Array.FindIndex(frames, static frame => !IsInfrastructure(frame));
        if (first < 0)
        {
            return string.Empty;
        }

        IEnumerable<StackFrame> callers = frames[first..].Where(static frame => !IsInfrastructure(frame));
        StackTrace shown = new([.. frames[Math.Max(0, first - 1)..first], .. callers.Take(FrameLimit)]);
        return $"{Environment.NewLine}{shown.ToString().TrimEnd()}";
    }

    /// <summary>Returns the method that has called .NET; null if there is none.</summary>
    public static MethodBase? FindMethod() => Array.Find(new StackTrace().GetFrames(), static frame => !IsInfrastructure(frame))?.GetMethod();

    /// <summary>Returns whether that call of .NET has led through one of its assemblies.</summary>
    public static bool IsWithin(string assembly) => new StackTrace().GetFrames().TakeWhile(IsInfrastructure)
        .Any(frame => frame.GetMethod()?.DeclaringType?.Assembly.GetName().Name == assembly);

    private static bool IsInfrastructure(StackFrame frame)
    {
        Assembly? assembly = frame.GetMethod()?.DeclaringType?.Assembly;
        return assembly is null || assembly == typeof(CallSite).Assembly
            || assembly.GetName().Name?.StartsWith("System.", StringComparison.Ordinal) == true;
    }
}
