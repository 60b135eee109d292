using System.Runtime.CompilerServices;

namespace NodeGroups.Testing.Tests;

/// <summary>Awaits what must fail. <c>Assert.ThrowsAsync</c> blocks, which a scenario must not.</summary>
internal static class Failure
{
    public static async Task<T> OfAsync<T>(Task task)
        where T : Exception
    {
        try
        {
            await task;
        }
        catch (T exception)
        {
            return exception;
        }

        throw new AssertionException($"Expected a {typeof(T).Name}, but nothing was thrown.");
    }

    public static Task<TestClusterException> OfRunAsync(Func<TestCluster, Task> scenario) =>
        OfAsync<TestClusterException>(TestCluster.RunAsync(seed: 7, scenario));

    /// <summary>Returns how a stack names a line of the caller's file.</summary>
    /// <param name="below">The distance from the caller's line.</param>
    /// <param name="file">The compiler passes it.</param>
    /// <param name="line">The compiler passes it.</param>
    public static string Line(int below, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        $"{Path.GetFileName(file)}:line {line + below}";
}
