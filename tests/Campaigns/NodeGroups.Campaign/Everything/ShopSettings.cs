namespace NodeGroups.Campaign;

/// <summary>The ways of the manual in which instances find each other.</summary>
internal enum SeedChoice
{
    /// <summary>One instance is the seed node.</summary>
    OneInstance,

    /// <summary>Three addresses are seed nodes, whether or not instances run at all of them.</summary>
    List,

    /// <summary>One DNS name stands for all instances.</summary>
    Name,

    /// <summary>A node without the application is the seed node.</summary>
    StandaloneHost,

    /// <summary>All nodes share a seeds folder, as in the tutorial.</summary>
    Folder,

    /// <summary>One DNS name stands for the instances that are ready, and each is told to be a seed node.</summary>
    ReadyName,
}

/// <summary>How all instances of a run are configured.</summary>
/// <param name="Seeds">How they find each other.</param>
/// <param name="Group">The group of messages and values; null for the group of all nodes.</param>
/// <param name="HasDataFolder">Whether each has a data folder.</param>
/// <param name="MinimumMembers">The members for which a start waits.</param>
/// <param name="HasFusionCache">Whether the cache is FusionCache, and not HybridCache.</param>
internal sealed record ShopSettings(
    SeedChoice Seeds, string? Group, bool HasDataFolder, int MinimumMembers, bool HasFusionCache)
{
    public const int MostInstances = 8;

    /// <summary>Gets the fewest instances with which one can restart.</summary>
    public int FewestInstances => (2 * MinimumMembers) - 1;

    public static ShopSettings Draw(Referee referee)
    {
        SeedChoice seeds = referee.Choose(Enum.GetValues<SeedChoice>());

        // An instance that waits for others is not ready, so none would ever be listed.
        int mostAwaited = seeds == SeedChoice.ReadyName ? 1 : 2;
        return new(
            seeds,
            referee.Choose<string?>([null, "shop"]),
            HasDataFolder: referee.Random.Next(3) == 0,
            MinimumMembers: referee.Choose([1, 1, 1, 1, mostAwaited]),
            HasFusionCache: referee.Random.Next(2) == 0);
    }
}
