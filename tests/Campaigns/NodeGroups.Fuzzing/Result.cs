namespace NodeGroups.Fuzzing;

/// <summary>Gets the results of tasks that never wait, as all their bytes are there.</summary>
internal static class Result
{
    public static T Of<T>(ValueTask<T> task) => task.IsCompleted
        ? task.GetAwaiter().GetResult()
        : throw new InvalidOperationException("The decoder waits for more than its input.");
}
