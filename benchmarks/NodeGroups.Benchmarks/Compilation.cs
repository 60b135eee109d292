namespace NodeGroups.Benchmarks;

/// <summary>Decides when a warm-up can end.</summary>
internal static class Compilation
{
    /// <summary>A new process under load compiles hundreds of methods a second. The count never quite stops, because
    /// rarely called methods are optimized late.</summary>
    private const int SettledMethodsPerSecond = 15;

    /// <summary>Returns whether some processes have compiled so few methods in a time that they count as warm.</summary>
    public static bool HasSettled(long methods, int processes, TimeSpan time) =>
        methods <= SettledMethodsPerSecond * processes * time.TotalSeconds;
}
