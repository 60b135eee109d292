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
/// <param name="Strategy">The strategy of a group other than that of all nodes.</param>
/// <param name="HasZones">Whether a third of the addresses are in a second zone.</param>
/// <param name="Instances">The instances at the start.</param>
internal sealed record ShopSettings(
    SeedChoice Seeds, string? Group, bool HasDataFolder, int MinimumMembers, string Strategy, bool HasZones, int Instances)
{
    public const int MostInstances = 8;

    /// <summary>The work of a run grows with the square of its instances, so few seeds have more.</summary>
    private const int MostAfterScaling = 5;

    /// <summary>Gets whether the run ends with the <see cref="AgeRule"/>.</summary>
    public bool Ages { get; init; }

    /// <summary>Gets the size of each process's heap in MiB; null for no limit.</summary>
    public int? HeapMebibytes { get; init; }

    /// <summary>Gets the fewest instances with which one can restart, or those to which a large cluster shrinks.</summary>
    public int Fewest => Instances > MostInstances ? Instances * 3 / 4 : (2 * MinimumMembers) - 1;

    /// <summary>Gets the most instances to which the platform scales.</summary>
    public int Most => Instances > MostInstances ? Instances * 5 / 4 : MostAfterScaling;

    public static ShopSettings Draw(Referee referee, FaultPlan plan)
    {
        SeedChoice seeds = referee.Choose(Enum.GetValues<SeedChoice>());

        // An instance that waits for others is not ready, so none would ever be listed.
        int mostAwaited = seeds == SeedChoice.ReadyName ? 1 : 2;
        int minimumMembers = referee.Choose([1, 1, 1, 1, mostAwaited]);
        return new(
            seeds,
            referee.Choose<string?>([null, "shop"]),
            HasDataFolder: referee.Random.Next(3) == 0,
            minimumMembers,
            plan.Strategy ?? (referee.Random.Next(2) == 0 ? "auto" : referee.Choose(GossipStrategies.Names)),
            HasZones: referee.Random.Next(3) == 0,
            Math.Max(
                (2 * minimumMembers) - 1,
                plan.Hosts ?? referee.Choose([1, 2, 2, 2, 3, 3, 3, 3, 3, 3, 4, 4, 4, 5, 5, 8])))
        {
            // The loads are light, so only a heap far below that of a container makes them meet its shares.
            HeapMebibytes = new Random(referee.Cluster.Seed).GetItems<int?>([null, 192, 48, 24], 1)[0],
        };
    }
}
