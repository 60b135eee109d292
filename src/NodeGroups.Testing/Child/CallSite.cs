using System.Diagnostics;
using System.Reflection;

namespace NodeGroups.Testing;

/// <summary>
/// Finds the application's methods on the current stack, so that a test in virtual time can show which code did
/// something that cannot be simulated.
/// </summary>
internal static class CallSite
{
    private const int FrameLimit = 8;

    /// <summary>
    /// Returns a stack trace with the application's frames and the .NET method that they called. Each line follows a
    /// line break.
    /// </summary>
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

    /// <summary>
    /// Returns the innermost method outside <c>System.*</c> and this assembly; null if there is none.
    /// </summary>
    public static MethodBase? FindMethod() => Array.Find(new StackTrace().GetFrames(), static frame => !IsInfrastructure(frame))?.GetMethod();

    /// <summary>
    /// Returns whether the given .NET assembly is on the stack between the application and this call.
    /// </summary>
    public static bool IsWithin(string assembly) => new StackTrace().GetFrames().TakeWhile(IsInfrastructure)
        .Any(frame => frame.GetMethod()?.DeclaringType?.Assembly.GetName().Name == assembly);

    private static bool IsInfrastructure(StackFrame frame)
    {
        Assembly? assembly = frame.GetMethod()?.DeclaringType?.Assembly;
        return assembly is null || assembly == typeof(CallSite).Assembly
            || assembly.GetName().Name?.StartsWith("System.", StringComparison.Ordinal) == true;
    }
}
