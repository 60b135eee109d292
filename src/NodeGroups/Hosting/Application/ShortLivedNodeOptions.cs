namespace NodeGroups;

/// <summary>Derives the options for the node of a short-lived program, such as a migration.</summary>
/// <remarks>
/// Such a program has the production settings, and may run on the same machine as an instance. So its node uses a free
/// port, has no data folder or ready file, and offers no handlers, services or tags.
/// </remarks>
internal static class ShortLivedNodeOptions
{
    /// <summary>
    /// The timeout for joining, and for publishing queued messages. The program must exit even if no instance is
    /// running.
    /// </summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    public static NodeOptions From(NodeOptions configured)
    {
        NodeOptions options = configured.Copy();

        // The copy already has the file among its sources of seed nodes.
        options.SeedsFile = null;
        options.Listen = options.Listen.WithPort(0);
        options.Advertise = options.Advertise?.WithPort(0);
        options.IsSeed = false;
        options.JoinTimeout = Timeout;
        options.MinimumMembers = 1;
        options.DataFolder = string.Empty;
        options.ReadyFile = null;
        options.Handlers.Clear();
        options.Services.Clear();
        options.Tags.Clear();
        return options;
    }
}
