namespace NodeGroups.Campaign;

/// <summary>A row of the scoreboard: hosts at one or two sites, of which the first publish as fast as they may, or serve requests.</summary>
/// <param name="Name">The name for <c>--cases</c>.</param>
/// <param name="Near">The hosts at the site of the first one.</param>
/// <param name="Far">The hosts at the other site.</param>
/// <param name="Bytes">The size of a message.</param>
/// <param name="Seconds">How long the load lasts.</param>
internal sealed record FlowCase(string Name, int Near, int Far, int Bytes, double Seconds)
{
    /// <summary>The bytes a second of 1 Mbit/s.</summary>
    private const int Mbit = 125_000;

    /// <summary>Gets the cases. A case's place is part of its seed, so new ones go to the end.</summary>
    public static IReadOnlyList<FlowCase> All { get; } =
    [
        new("even-5", 5, 0, 1_000, 8) { Upload = 8 * Mbit },
        new("even-12", 12, 0, 20_000, 12) { Upload = 8 * Mbit },
        new("even-12-thin", 12, 0, 60_000, 30) { Upload = 2 * Mbit, Latency = 0.015 },
        new("even-3-thin", 3, 0, 60_000, 30) { Upload = Mbit },
        new("even-distant", 3, 0, 10_000, 5) { Upload = 80 * Mbit, Latency = 0.06 },
        new("even-groups", 3, 0, 30_000, 12) { Upload = 10 * Mbit, Groups = 100 },
        new("even-all", 16, 0, 64, 4) { Upload = Mbit, Publishers = 16 },
        new("sites", 3, 2, 20_000, 12) { Link = 10 * Mbit },
        new("sites-thin", 3, 2, 20_000, 40) { Link = Mbit },
        new("sites-small", 3, 2, 500, 20) { Link = Mbit },
        new("sites-trees", 8, 4, 60_000, 40) { Link = Mbit, Groups = 10 },
        new("sites-crowd", 3, 2, 60_000, 30) { Link = Mbit, Groups = 100, Publishers = 3 },
        new("sites-both", 3, 3, 20_000, 30) { Link = Mbit, Publishers = 6 },
        new("narrows", 3, 2, 20_000, 60) { Link = 100 * Mbit, Incident = FlowIncident.LinkNarrows, At = 2 },
        new("narrows-lone", 3, 1, 20_000, 60) { Link = 100 * Mbit, Incident = FlowIncident.LinkNarrows, At = 1 },
        new("zones", 6, 6, 20_000, 6) { Link = 20 * Mbit, KnowsZones = true },
        new("zones-thin", 6, 6, 60_000, 40) { Link = Mbit, KnowsZones = true, Publishers = 3 },
        new("lone", 3, 1, 20_000, 40) { Link = Mbit, Publishers = 3 },
        new("lone-tree", 11, 1, 60_000, 40) { Link = Mbit },
        new("large-lone", 3, 1, 100_000, 20) { Link = 4 * Mbit, KnowsZones = true },
        new("large-even", 8, 0, 2_000_000, 10) { Upload = 2 * Mbit, Latency = 0.03 },
        new("large-sites", 3, 2, 200_000, 30) { Link = Mbit, Groups = 10 },
        new("join", 5, 0, 4_000, 35) { Upload = 20 * Mbit, Pause = 0.01, Incident = FlowIncident.HostJoins, At = 25 },
        new("join-thin", 3, 2, 4_000, 60) { Link = Mbit, Pause = 0.1, Incident = FlowIncident.HostJoins, At = 40 },
        new("sick-frozen", 4, 0, 30_000, 2) { Upload = 400 * Mbit, Incident = FlowIncident.HostFreezes, At = 0.3 },
        new("sick-frozen-100", 3, 0, 100, 2) { Upload = 40 * Mbit, Incident = FlowIncident.HostFreezes, At = 0.3 },
        new("sick-lags", 4, 0, 30_000, 10) { Upload = 20 * Mbit, Incident = FlowIncident.HostLags, At = -20 },
        new("sick-pauses", 4, 0, 30_000, 10) { Upload = 20 * Mbit, Incident = FlowIncident.HostPauses, At = -20 },
        new("sick-throttled", 4, 0, 30_000, 10) { Upload = 20 * Mbit, Incident = FlowIncident.HostIsThrottled, At = -20 },
        new("sick-forwarder", 10, 0, 4_000, 12) { Upload = 8 * Mbit, Incident = FlowIncident.HostFreezes, At = 2 },
        new("sick-thin-fwd", 10, 0, 4_000, 15) { Upload = 8 * Mbit, Incident = FlowIncident.HostIsThrottled, At = 2 },
        new("hitch", 3, 0, 30_000, 6) { Upload = 100 * Mbit, Incident = FlowIncident.PublisherIsCutOff, At = 0.5 },
        new("lossy", 10, 0, 2_000, 6) { Upload = 8 * Mbit, Loss = 0.03 },
        Broken("cut", FlowIncident.LinkBreaks),
        Broken("cut-out", FlowIncident.LinkBreaksOutbound),
        Broken("cut-in", FlowIncident.LinkBreaksInbound),
        Broken("cut-large", FlowIncident.LinkBreaks) with { Bytes = 100_000, Pause = 0.5 },
        Broken("cut-large-out", FlowIncident.LinkBreaksOutbound) with { Bytes = 100_000, Pause = 0.5 },
        Broken("cut-large-in", FlowIncident.LinkBreaksInbound) with { Bytes = 100_000, Pause = 0.5 },
        new("group-64", 64, 0, 10_000, 8) { Upload = 8 * Mbit },
        new("group-64-far", 62, 2, 10_000, 20) { Link = Mbit },
        new("group-64-lags", 64, 0, 10_000, 8) { Upload = 8 * Mbit, Incident = FlowIncident.TwoHostsLag, At = -20 },
        new("group-300", 300, 0, 10_000, 4) { Upload = 8 * Mbit },
        new("even-light", 12, 0, 1_000, 30) { Upload = Mbit, Groups = 40 },
        new("large-distant", 3, 0, 100_000, 8) { Upload = 80 * Mbit, Latency = 0.06 },
        new("large-narrows", 3, 2, 200_000, 60) { Link = 100 * Mbit, Incident = FlowIncident.LinkNarrows, At = 3 },
        new("large-burst", 2, 1, 500_000, 20) { Link = Mbit, KnowsZones = true },
        new("large-frozen", 4, 0, 100_000, 8) { Upload = 80 * Mbit, Incident = FlowIncident.HostFreezes, At = 1 },
        new("large-crowd", 5, 5, 300_000, 20) { Link = Mbit, Publishers = 3 },
        Requests("lan-crash-10", 10, 200, rate: 1_000, FlowIncident.HostsCrash, affected: 2),
        Requests("lan-freeze-5", 5, 1_000, rate: 300, FlowIncident.HostsFreeze, affected: 2),
        Requests("lan-crash-30", 30, 200, rate: 100, FlowIncident.HostsCrash, affected: 10),
        Requests("lan-freeze-2", 2, 1_000, rate: 300, FlowIncident.HostsFreeze, affected: 1),
        Requests("lan-crash-50", 50, 1_000, rate: 50, FlowIncident.HostsCrash, affected: 16),
        Requests("lan-starve-5", 5, 1_000, rate: 300, FlowIncident.HostsStarve, affected: 2),
        Requests("lan-starve-2", 2, 1_000, rate: 300, FlowIncident.HostsStarve, affected: 1),
        Requests("lan-tree", 12, 20_000, rate: 20, FlowIncident.HostsFreeze, affected: 4),
        Requests("lan-large", 5, 100_000, rate: 10, FlowIncident.HostsCrash, affected: 2),
        Requests("lan-large-starve", 5, 100_000, rate: 10, FlowIncident.HostsStarve, affected: 2),
        Burst("lan-burst-5", 5, 200, affected: 2),
        Burst("lan-burst-3", 3, 1_000, affected: 1),
        Burst("lan-burst-2", 2, 1_000, affected: 1),
        Requests("lan-light-10", 10, 2_000, rate: 10),
        Requests("lan-light-25", 25, 4_000, rate: 10),
        Requests("lan-stall", 10, 1_000, rate: 20, FlowIncident.PublisherStalls) with { Seconds = 45 },
        new("even-pauses", 8, 0, 1_000, 18) { Upload = 25 * Mbit, Incident = FlowIncident.AllPause, At = -20 },
        Requests("lan-creep", 5, 1_000, rate: 300, FlowIncident.HostsStarveGradually, affected: 2),
        Requests("lan-large-creep", 5, 100_000, rate: 10, FlowIncident.HostsStarveGradually, affected: 2),
        Requests("lan-stutter", 5, 100_000, rate: 10, FlowIncident.HostsStutter, affected: 2),
        Peaks("lan-peaks-10", 10, 8_000, peakRate: 250, mbit: 100),
        Peaks("lan-peaks-25", 25, 4_000, peakRate: 200, mbit: 100),
        Peaks("lan-peaks-groups", 10, 8_000, peakRate: 250, mbit: 100) with { Groups = 10 },
        Peaks("lan-peaks-gbit", 10, 8_000, peakRate: 250, mbit: 1_000),
        Peaks("lan-peaks-10gbit", 25, 4_000, peakRate: 1_000, mbit: 10_000),
        Stream("slow-disturbed", 2_000, rate: 300) with { DisturbedAt = 2, At = 22, Seconds = 32, Settling = 0 },
        Stream("slow-disturbed-4k", 4_000, rate: 400) with { DisturbedAt = 2, At = 9, Seconds = 15, Settling = 0 },
        Stream("slow-tree", 10_000, rate: 50),
        Stream("slow-tree-rare", 10_000, rate: 5),
        Stream("slow-tree-60k", 60_000, rate: 20),
        Stream("slow-tree-fast", 2_000, rate: 1_000) with { Upload = 100 * Mbit, Seconds = 25 },
        Stream("slow-tree-lags", 10_000, rate: 50) with { Incident = FlowIncident.HostLags, Seconds = 90, Settling = 55 },
        Stream("slow-tree-4", 10_000, rate: 20) with { Near = 25, Affected = 4, Settling = 30, Seconds = 60 },
        Stream("slow-rings", 200, rate: 0.15) with { Seconds = 200 },
        Stream("slow-zones", 10_000, rate: 50) with { Near = 6, Far = 6, KnowsZones = true, Affected = 2 },
        Stream("slow-large", 200_000, rate: 5),
        Stream("slow-tree-full", 10_000, rate: 350) with { Upload = 100 * Mbit },
        Stream("slow-twins", 10_000, rate: 190) with { Near = 9, Upload = 100 * Mbit },
        Steady("steady-tree", 12, 2_000, rate: 1_000),
        Steady("steady-twins", 5, 10_000, rate: 380),
        Steady("steady-twins-9", 9, 20_000, rate: 400),
        Flood("full-10k", 10_000),
        Flood("full-60k", 60_000),
        Flood("full-10k-starved", 10_000) with { Incident = FlowIncident.HostsStayStarved, Affected = 1, At = 5 },
        Flood("full-60k-starved", 60_000) with { Incident = FlowIncident.HostsStayStarved, Affected = 1, At = 5 },
        Flood("full-10k-sites", 10_000) with { Near = 8, Far = 4, Link = 100 * Mbit },
        Flood("full-60k-sites", 60_000) with { Near = 8, Far = 4, Link = 100 * Mbit },
        Steady("steady-edge", 12, 42_700, rate: 100) with { Settling = 25 },
    ];

    /// <summary>Gets the bytes a second that each host can send; null for no limit.</summary>
    public int? Upload { get; init; }

    /// <summary>Gets the bytes a second between the sites, in each direction; null for no limit.</summary>
    public int? Link { get; init; }

    /// <summary>Gets the seconds from one host to another.</summary>
    public double Latency { get; init; } = 0.0005;

    public double Loss { get; init; }

    /// <summary>Gets the number of groups, in each of which each publisher has a stream.</summary>
    public int Groups { get; init; } = 1;

    public int Publishers { get; init; } = 1;

    /// <summary>Gets a value indicating whether the nodes are configured with their site as their zone.</summary>
    public bool KnowsZones { get; init; }

    /// <summary>Gets the seconds between two messages of a stream.</summary>
    public double Pause { get; init; }

    /// <summary>Gets how many requests arrive in a second, whether or not earlier ones have ended; null for a stream that is as
    /// fast as it may be.</summary>
    public double? Rate { get; init; }

    /// <summary>Gets the requests per second during the last three seconds of every 15; null for no peaks.</summary>
    public double? PeakRate { get; init; }

    public int MessagesPerRequest { get; init; } = 1;

    public FlowIncident Incident { get; init; }

    /// <summary>Gets how many hosts crash, freeze or starve.</summary>
    public int Affected { get; init; }

    /// <summary>Gets the seconds from the start of the load to the incident; negative if that comes first.</summary>
    public double At { get; init; }

    /// <summary>Gets the seconds after the incident from which delayed deliveries count.</summary>
    public double Settling { get; init; } = 10;

    /// <summary>Gets the second of the load at which all hosts lag by 30 ms for half a second; null for never.</summary>
    public double? DisturbedAt { get; init; }

    /// <summary>Gets the bytes after which a stream ends early. Virtual time stands still while a publisher never
    /// waits, so the load needs a last message.</summary>
    public long MostBytes { get; init; } = 100_000_000;

    public int Hosts => Near + Far;

    /// <summary>Gets how many hosts are degraded. They are the last ones, and count in no column.</summary>
    public int DegradedHosts => Incident switch
    {
        FlowIncident.HostFreezes or FlowIncident.HostLags or FlowIncident.HostPauses or FlowIncident.HostIsThrottled => 1,
        FlowIncident.TwoHostsLag => 2,
        _ => Affected,
    };

    /// <summary>Returns the seconds at which requests arrive.</summary>
    public IEnumerable<double> ListArrivals(double rate)
    {
        if (rate < 1)
        {
            for (double at = 0; at < Seconds; at += 1 / rate)
            {
                yield return at;
            }

            yield break;
        }

        for (int second = 0; second < Seconds; second++)
        {
            double count = second % 15 >= 12 ? PeakRate ?? rate : rate;
            for (int request = 0; request < count; request++)
            {
                yield return second + (request / count);
            }
        }
    }

    /// <summary>The requests continue for a minute after the incident.</summary>
    private static FlowCase Requests(string name, int hosts, int bytes, double rate, FlowIncident incident = default, int affected = 0) =>
        new(name, hosts, 0, bytes, 70) { Upload = 1_000 * Mbit, Rate = rate, Incident = incident, At = 5, Affected = affected };

    /// <summary>One request publishes the host's first messages, just after others have frozen.</summary>
    private static FlowCase Burst(string name, int hosts, int bytes, int affected) =>
        Requests(name, hosts, bytes, rate: 1, FlowIncident.HostsFreeze, affected) with { Seconds = 1, At = -0.01, MessagesPerRequest = 1_000 };

    /// <summary>A light stream has three peaks. The pauses are so long that flow control forgets each peak.</summary>
    private static FlowCase Peaks(string name, int hosts, int bytes, int peakRate, int mbit) =>
        Requests(name, hosts, bytes, rate: 4) with { Upload = mbit * Mbit, Seconds = 57, PeakRate = peakRate };

    /// <summary>One of twelve hosts publishes steadily, and another one starves.</summary>
    private static FlowCase Stream(string name, int bytes, double rate) =>
        Requests(name, hosts: 12, bytes, rate, FlowIncident.HostsStayStarved, affected: 1) with { Seconds = 45 };

    /// <summary>A stream on healthy links of 100 Mbit/s is too fast for a broadcast. Its probes must not delay it.</summary>
    private static FlowCase Steady(string name, int hosts, int bytes, int rate) =>
        Requests(name, hosts, bytes, rate) with { Upload = 100 * Mbit, Seconds = 45 };

    /// <summary>A stream fills links of 100 Mbit/s for so long that probes can make members count as slow.</summary>
    private static FlowCase Flood(string name, int bytes) =>
        new(name, 12, 0, bytes, 45) { Upload = 100 * Mbit, MostBytes = 600_000_000 };

    private static FlowCase Broken(string name, FlowIncident incident) =>
        new(name, 6, 0, 4_000, 20) { Upload = 8 * Mbit, Incident = incident, At = -20 };
}
