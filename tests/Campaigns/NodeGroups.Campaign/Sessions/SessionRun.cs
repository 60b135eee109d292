using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>What the clients of all instances know of the round.</summary>
internal sealed class SessionRun(Referee referee)
{
    /// <summary>A sliding entry that all instances read, and that one removes.</summary>
    public const string Ticket = "ticket";

    /// <summary>A sliding entry that only the survivor reads.</summary>
    public const string Busy = "busy";

    /// <summary>A sliding entry that no instance reads.</summary>
    public const string Idle = "idle";

    public Referee Referee => referee;

    /// <summary>Gets the rule of the clients' writes. Their values must fit into a full cache.</summary>
    public SessionRule Rule => field ??= Full is null ? new SessionRule(referee) : new SessionRule(referee, largeBytes: 280_000);

    /// <summary>Gets the rules of a full cache, which the even seeds have; otherwise null.</summary>
    public FullCacheRules? Full { get; } = referee.Cluster.Seed % 2 == 0 ? new FullCacheRules(referee) : null;

    /// <summary>Gets the key ring if the instances keep their entries on the disk, as in four of five seeds; otherwise null.</summary>
    public LateKeyRing? KeyRing { get; } = referee.Cluster.Seed % 5 == 0 ? null : new LateKeyRing();

    /// <summary>Gets or sets whether all instances stop and start, so that none is the survivor.</summary>
    public bool IsRestartingAll { get; set; }

    /// <summary>Gets or sets the instance that the present faults spare.</summary>
    public TestHost? Survivor { get; set; }

    public bool HasLoad { get; set; }

    /// <summary>Gets or sets whether the round has cuts.</summary>
    public bool IsCut { get; set; }

    /// <summary>Gets or sets whether only one instance fails in the round.</summary>
    public bool HasOneVictim { get; set; }
}
