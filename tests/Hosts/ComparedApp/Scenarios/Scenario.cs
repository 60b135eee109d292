namespace NodeGroups.ComparedApp;

internal enum Incident
{
    None,
    Deployment,
    ScaleOut,
    ScaleIn,
    Kill,
    Freeze,
    Starve,
    Lag,
}

/// <summary>A moment before the incident in which all members lag, as on a busy machine.</summary>
/// <param name="At">The second of the load at which it starts.</param>
/// <param name="Seconds">How long it lasts.</param>
/// <param name="Lag">The seconds by which each frame is late.</param>
internal sealed record Disturbance(double At, double Seconds, double Lag);

/// <summary>An application and what happens to it. The seed alone decides this, so both versions get the same
/// load.</summary>
internal sealed class Scenario
{
    /// <summary>The seconds in which operations start.</summary>
    public const double Window = 20;

    /// <summary>The seconds that a deployment has for each member.</summary>
    public const double DeploymentSlot = 7;

    public const int SmallHeap = 192 << 20;

    public Scenario(int seed)
    {
        Dice dice = new(seed);
        bool hasStream = dice.OneIn(4);

        // The routes of a stream change with the size of the group, so each size is as likely.
        Members = (int)(hasStream ? dice.Between(4, 25.9) : dice.Demanding(2, 25.9));
        InGroups = Members - dice.Below(Members / 2);
        Link = dice.Demanding(1250e6, 12.5e6);

        // Between zones, a stream has only one route.
        Zones = hasStream ? dice.Choose(1, 1, 1, 2) : dice.Choose(1, 1, 2, 3);
        ZoneDelay = dice.Logarithmic(0.0003, 0.002);
        WarmUp = dice.Logarithmic(8, 40);

        int count = 1 + dice.Below(3);
        LoadGenerator generator = new(dice, this, count);
        Loads = hasStream
            ? [generator.DrawStream()]
            : [.. Enumerable.Range(0, count).Select(_ => generator.Draw()).DistinctBy(static load => load.Operation)];

        Incident = DrawIncident(dice, hasStream);
        Duration = Incident is Incident.Starve or Incident.Lag ? dice.Demanding(0.05, 2) : dice.Demanding(1, 12);
        Load busy = dice.Choose(Loads);
        IncidentAt = DrawTime(dice, busy);
        Victims = DrawVictims(dice, busy);
        if (hasStream ? !dice.OneIn(4) : dice.OneIn(4))
        {
            Disturbance = new(dice.Between(0.5, IncidentAt - 1), dice.Between(0.2, 0.8), dice.Logarithmic(0.02, 0.3));
        }
    }

    public int Members { get; }

    /// <summary>Gets the number of first members, which are in the live and the defined group.</summary>
    public int InGroups { get; }

    /// <summary>Gets the bytes per second that each member can send.</summary>
    public double Link { get; }

    public int Zones { get; }

    public double ZoneDelay { get; }

    public double WarmUp { get; }

    public Load[] Loads { get; }

    public Incident Incident { get; }

    public double IncidentAt { get; }

    /// <summary>Gets the seconds of a freeze, or the delay of a starved or lagging member.</summary>
    public double Duration { get; }

    public int[] Victims { get; }

    public Disturbance? Disturbance { get; }

    /// <summary>Gets whether the loads stay within their documented shares of a small heap, even if all wait at
    /// once.</summary>
    public bool FitsSmallHeap => Loads.Sum(load => (double)CountHeldBytes(load) * CountPartsOfHeap(load)) <= SmallHeap;

    /// <summary>Gets the words by which an intended difference names a kind of scenario.</summary>
    public string[] Traits =>
    [
        Load.Describe(Incident),
        Link < 125e6 ? "below-1-gbit" : "from-1-gbit",
        Members < 10 ? "below-10-members" : "from-10-members",
        .. Loads.SelectMany(
            static load => new[] { load.Name, Load.Describe(load.Operation), Load.Describe(load.Shape) }),
        .. Loads.Select(static load => Load.Describe(load.Origin)),
    ];

    private bool IsImpairment => Incident is Incident.Freeze or Incident.Starve or Incident.Lag;

    public int SizeOf(string group) => group == "all" ? Members : InGroups;

    /// <summary>Returns whether a member belongs to a group. Further members join the live group, too.</summary>
    public bool IsIn(string group, int member) =>
        group == "all" || member < InGroups || (group == "live" && member >= Members);

    public bool IsImpaired(int member) => IsImpairment && Victims.Contains(member);

    public int CountCopies(Load load) =>
        (load.IsCall && load.Operation != Operation.CallAll) || load.Operation == Operation.RateLimit
            ? 1
            : SizeOf(load.Group);

    /// <summary>Returns whether a member gets requests. Its real state would give two versions different
    /// loads.</summary>
    public bool Serves(int member, double at)
    {
        int position = Array.IndexOf(Victims, member);
        (double from, double seconds) = Incident switch
        {
            Incident.Deployment => (IncidentAt + (position * DeploymentSlot), DeploymentSlot),
            Incident.Freeze => (IncidentAt, Duration),
            _ => (IncidentAt, double.PositiveInfinity),
        };
        return position < 0 || at < from || at > from + seconds;
    }

    public override string ToString()
    {
        string victims = $"member{(Victims.Length > 1 ? "s" : string.Empty)} {string.Join(", ", Victims)}";
        string incident = Incident switch
        {
            Incident.None => "nothing happens",
            Incident.Deployment => $"a deployment replaces {victims}",
            Incident.ScaleOut => "two members are added",
            Incident.ScaleIn => $"scaling shuts down {victims}",
            Incident.Kill => $"{victims} is killed",
            Incident.Freeze => $"a freeze of {Duration:0.#} s hits {victims}",
            Incident.Lag => $"a lag of {Duration:0.##} s hits {victims}",
            _ => $"the thread pool of {victims} starves, with a delay of {Duration:0.##} s",
        };
        string disturbance = Disturbance is null
            ? string.Empty
            : $"At {Disturbance.At:0.#} s, all lag by {Disturbance.Lag:0.###} s for {Disturbance.Seconds:0.#} s. ";
        string cluster =
            $"{Members} members ({InGroups} in the groups) with {Link * 8e-6:0} Mbit/s in {Zones} zone(s). "
            + $"{disturbance}At {IncidentAt:0.#} s, {incident}.";
        return string.Join("\n  ", Loads.Select(static load => load.ToString()).Prepend(cluster));
    }

    /// <summary>A publisher may leave two thirds of the share for recent messages unconfirmed.</summary>
    private static int CountPartsOfHeap(Load load) => load switch
    {
        { Operation: Operation.DistributedCache } or { HasLargeReply: true } => 4,
        { Operation: Operation.Message or Operation.GossipedCall } => 12,
        _ => 8,
    };

    /// <summary>Daily deployments make a shutdown the most common incident. The route of a fast stream matters most
    /// when a member is slow.</summary>
    private static Incident DrawIncident(Dice dice, bool hasStream) => hasStream && !dice.OneIn(4)
        ? dice.Choose(Incident.Starve, Incident.Lag)
        : dice.Choose([Incident.Deployment, .. Enum.GetValues<Incident>()]);

    private static double DrawTime(Dice dice, Load busy)
    {
        if (busy.Peaks.Length == 0 || dice.OneIn(2))
        {
            return dice.Between(2, 12);
        }

        (double start, double end) = dice.Choose(busy.Peaks);
        return dice.Between(start, end + busy.Work + 0.005);
    }

    private long CountHeldBytes(Load load)
    {
        int queues = load.Operation is Operation.CallAll or Operation.Channel or Operation.Hub ? CountCopies(load) : 1;
        return (long)load.Schedule.Length * load.Repeats * load.Bytes * queues;
    }

    /// <summary>A shutdown or a kill rather hits the member that has a load, and an impairment the others.</summary>
    private int[] DrawVictims(Dice dice, Load busy)
    {
        int count = Incident switch
        {
            Incident.None or Incident.ScaleOut => 0,
            Incident.Deployment => 3,
            Incident.Kill => 1,
            _ => dice.Choose(1, 2),
        };
        int? preferred = !IsImpairment && dice.OneIn(2) ? busy.Sender : null;
        IEnumerable<int> shuffled =
            Enumerable.Range(0, Members).OrderBy(member => member == preferred ? -1 : dice.Between(0, 1));
        return [.. shuffled.Take(Math.Min(count, Members - 1))];
    }
}
