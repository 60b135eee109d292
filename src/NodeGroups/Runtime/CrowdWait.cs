namespace NodeGroups.Runtime;

/// <summary>Lets work that is not urgent wait while many nodes join at once.</summary>
internal static class CrowdWait
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    /// <summary>Waits until the node is in no crowd, which takes at most 60 probe intervals.</summary>
    /// <returns>Whether it was in one.</returns>
    public static async Task<bool> OutlastCrowdAsync(this NodeContext context, CancellationToken cancellationToken)
    {
        bool wasInCrowd = context.Runtime.Machine.IsInCrowd;
        while (context.Runtime.Machine.IsInCrowd)
        {
            await Task.Delay(s_interval, context.Options.TimeProvider, cancellationToken).ConfigureAwait(false);
        }

        return wasInCrowd;
    }
}
