namespace NodeGroups.Tests;

/// <summary>Makes a test fail soon if what it awaits never ends.</summary>
internal static class Safety
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    public static Task OrTimeoutAsync(this Task task) => task.WaitAsync(s_limit);
}
