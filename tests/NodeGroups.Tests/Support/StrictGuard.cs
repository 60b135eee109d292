using NodeGroups.Runtime;

namespace NodeGroups.Tests;

/// <summary>The guard for tests in which no loop may throw.</summary>
internal static class StrictGuard
{
    public static LoopGuard Create() =>
        new(TimeProvider.System, static (what, exception) => Assert.Fail($"{what}: {exception}"));
}
