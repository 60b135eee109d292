namespace NodeGroups.Trials;

/// <summary>A time in which something was wrong with one process.</summary>
internal sealed record DeploymentFault(DeploymentFault.Cause Kind, DateTimeOffset From, DateTimeOffset Until)
{
    internal enum Cause
    {
        Killed,
        Sick,
        Slow,
    }
}
