namespace NodeGroups.Campaign;

/// <summary>The campaigns that are parts of <c>everything</c>.</summary>
internal static class Selections
{
    private static readonly string[] s_shop =
    [
        nameof(MessageWorkload), nameof(ChannelWorkload), nameof(HubWorkload), nameof(SharedValueWorkload), nameof(JobWorkload),
        nameof(HybridCacheWorkload),
    ];

    private static readonly string[] s_deployments = [nameof(Rolling), nameof(Surge), nameof(BlueGreen), nameof(Scaling)];

    private static readonly string[] s_faults =
    [
        nameof(Partition), nameof(BrokenLink), nameof(OneWayLink), nameof(PoorNetwork), nameof(Pause), nameof(Crash), nameof(WrongClock),
        nameof(UnheardCrash),
    ];

    public static Selection Faults { get; } = new()
    {
        Workloads =
        [
            nameof(MembershipWorkload), nameof(BurstWorkload), nameof(CallWorkload), nameof(CallbackWorkload), nameof(ServiceWorkload),
        ],

        // Schedules that differ make members compare their services, too, and so can hide a fault.
        OptionalWorkloads = [nameof(ScheduleWorkload)],
        Incidents = [.. s_faults, nameof(Partition), nameof(ReturnWithoutSeeds), nameof(PartitionWithoutSeeds)],
        SecondIncidents = s_faults,
    };

    public static Selection Caches { get; } = new()
    {
        Workloads = [nameof(HybridCacheWorkload), nameof(FusionCacheWorkload)],
        Incidents = s_faults,
        SecondIncidents = s_faults,
    };

    public static Selection Deployments { get; } = new()
    {
        Workloads = s_shop,
        OptionalWorkloads = [nameof(SessionWorkload), nameof(FusionCacheWorkload)],
        Incidents = [.. s_deployments, nameof(ShortJobs), nameof(CrashLoop), nameof(DatabaseOutage), nameof(Pause), nameof(BrokenLink)],
        Ages = true,
    };

    public static Selection Sick { get; } = new()
    {
        Workloads = [.. s_shop, nameof(SessionWorkload), nameof(MembershipWorkload), nameof(KeyDelayWorkload)],
        Incidents = [nameof(Slowness)],
        SecondIncidents = [.. s_deployments, nameof(FailingLookUps)],
    };
}
