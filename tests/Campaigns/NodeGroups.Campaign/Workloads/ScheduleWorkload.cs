namespace NodeGroups.Campaign;

/// <summary>Creates and cancels schedules. Their runs never overlap on a node, and without faults each runs at its
/// interval on every node, or publishes once for the group.</summary>
internal sealed class ScheduleWorkload(IServiceProvider services) : Workload(services)
{
    private const int ScheduleLimit = 3;

    private static readonly RpcMethod<Tick, bool> s_run = RpcMethod.Create<Tick, bool>("schedules.run");
    private static readonly Topic<Tick> s_beats = Topic.Create<Tick>("schedules.beats");

    private readonly HashSet<long> _running = [];

    /// <summary>The runs and messages of each schedule, while a check counts them.</summary>
    private Dictionary<Tick, int>? _counts;

    /// <summary>Returns whether all nodes have the same schedules.</summary>
    public static bool Agree(IReadOnlyList<ScheduleWorkload> running) => running.All(one =>
        one.Group.Schedules.ToHashSet().SetEquals(running[0].Group.Schedules));

    /// <summary>Makes a change, and then counts the runs on every node.</summary>
    public static async Task CheckCalmAsync(Referee referee, IReadOnlyList<ScheduleWorkload> running)
    {
        ScheduleWorkload changer = referee.Choose(running);
        await changer.ChangeAsync();
        if (!Agree(running))
        {
            changer.Report("Without a fault, a change of the schedules has not reached every node.");
        }

        // Messages of cancelled schedules arrive, and runs that are too long end.
        await referee.Cluster.DelayAsync(TimeSpan.FromSeconds(10));
        TimeSpan time = 4 * changer.Group.Schedules.Select(static one => one.Interval).DefaultIfEmpty().Max();
        time += TimeSpan.FromSeconds(5);
        foreach (ScheduleWorkload one in running)
        {
            one._counts = [];
        }

        await referee.Cluster.DelayAsync(time);
        foreach (ScheduleWorkload one in running)
        {
            one.CheckCounts(time);
        }
    }

    public override void Register() => Node.Handle(s_run, RunAsync);

    /// <summary>Creates a schedule, or cancels one.</summary>
    public async Task ChangeAsync()
    {
        IReadOnlyList<Schedule> schedules = Group.Schedules;
        if (schedules.Count > Referee.Random.Next(ScheduleLimit))
        {
            Schedule schedule = Referee.Choose(schedules);
            Referee.Cluster.Log($"{Node.Name} cancels the schedule {schedule.Id}");
            await Group.CancelScheduleAsync(schedule.Id);
            return;
        }

        Tick tick = new(Referee.NextNumber(), TimeSpan.FromSeconds(2) + (Referee.DrawPace() / 2));
        bool isGossip = Referee.Random.Next(2) == 0;
        Referee.Cluster.Log($"{Node.Name} schedules {(isGossip ? "the message" : "the call")} {tick}");
        await (isGossip
            ? Group.ScheduleGossipAsync(tick.Interval, s_beats, tick)
            : Group.ScheduleAsync(tick.Interval, s_run, tick));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await using ISubscription<Tick> beats = Group.Subscribe(s_beats);
        await foreach (Rumor<Tick> beat in beats.WithCancellation(stoppingToken))
        {
            // Repair can bring the last messages of an ended process long after their schedule was cancelled.
            if (Group.View.Contains(beat.Origin))
            {
                Count(beat.Value);
            }
        }
    }

    private void Count(Tick tick)
    {
        if (_counts is not null)
        {
            _counts[tick] = _counts.GetValueOrDefault(tick) + 1;
        }
    }

    private void CheckCounts(TimeSpan time)
    {
        bool areAllThere = _counts!.Keys.Select(static tick => tick.Interval).Order()
            .SequenceEqual(Group.Schedules.Select(static one => one.Interval).Order());

        // A strategy may bring a message a moment after the count has started or ended.
        if (!areAllThere || _counts.Any(count => Math.Abs(count.Value - (time / count.Key.Interval)) >= 2))
        {
            Report($"In {time}, [{string.Join(", ", Group.Schedules)}] ran: {string.Join(", ", _counts)}");
        }

        _counts = null;
    }

    private async ValueTask<bool> RunAsync(Tick tick, CallContext call, CancellationToken cancellationToken)
    {
        if (!_running.Add(tick.Number))
        {
            Report($"Two runs of {tick} overlap.");
        }

        Count(tick);
        try
        {
            // During faults, some runs take longer than their interval.
            bool isSlow = Referee.CalmSince is null && tick.Interval.TotalSeconds < 8 && Referee.Random.Next(10) == 0;
            await Task.Delay(isSlow ? 1.2 * tick.Interval : Referee.Draw(0, 0.1), Clock, cancellationToken);
            return true;
        }
        finally
        {
            _running.Remove(tick.Number);
        }
    }

    private sealed record Tick(long Number, TimeSpan Interval);
}
