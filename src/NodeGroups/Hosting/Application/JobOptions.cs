namespace NodeGroups;

/// <summary>The options for the short-lived node of a job. A job has the settings of production, and may run beside an
/// instance. So its node takes nothing that the instance has, and offers nothing.</summary>
internal static class JobOptions
{
    /// <summary>The time to join, and the time to hand over. A job must end even if no instance runs.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    public static NodeOptions From(NodeOptions configured)
    {
        NodeOptions options = configured.Copy();

        // The copy has it among its sources.
        options.SeedsFile = null;
        options.Listen = options.Listen.WithPort(0);
        options.Advertise = options.Advertise?.WithPort(0);
        options.IsSeed = false;
        options.JoinTimeout = Patience;
        options.MinimumMembers = 1;
        options.DataFolder = null;
        options.ReadyFile = null;
        options.Handlers.Clear();
        options.Services.Clear();
        options.Tags.Clear();
        return options;
    }
}
