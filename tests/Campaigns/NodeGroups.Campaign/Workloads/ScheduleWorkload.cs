using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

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

    private Schedule[] Schedules =>
        [.. Instance.Instances.Schedules.Where(static schedule => schedule.Name == s_run.Name || schedule.Name == s_beats.Name)];

    public static void AddTo(IHostApplicationBuilder host, Shop _) => host.Services.AddNodeGroups(static (services, options) =>
        options.Handle(s_run, (tick, _, stop) => services.GetRequiredService<ScheduleWorkload>().RunAsync(tick, stop)));

    public override async Task ServeAsync()
    {
        try
        {
            await (Referee.Random.Next(3) == 0 ? ChangeAsync() : Task.CompletedTask);
        }
        catch (CallFailedException)
        {
            // A member that ends or does not answer may fail the change.
        }
    }

    /// <summary>Makes a change, restarts a node, and then counts the runs on every node.</summary>
    public override async Task CheckAllAsync()
    {
        // After a cut, members compare their schedules every 30 seconds.
        await Referee.Cluster.UntilAsync(DoAllAgree, TimeSpan.FromMinutes(1));
        await ChangeAsync();
        RequireAgreement("Without a fault, a change of the schedules has not reached every node.");
        await Shop.Fleet.RestartOneAsync(checkStart: () => RequireAgreement("A node has started without the group's schedules."));
        ScheduleWorkload[] running = Shop.FindReady<ScheduleWorkload>();

        // Messages of cancelled schedules arrive, and runs that are too long end.
        await Referee.Cluster.DelayAsync(TimeSpan.FromSeconds(10));
        TimeSpan time = 4 * running[0].Schedules.Select(static one => one.Interval).DefaultIfEmpty().Max();
        time += TimeSpan.FromSeconds(5);
        foreach (ScheduleWorkload one in running)
        {
            one._counts = [];
        }

        await Referee.Cluster.DelayAsync(time);
        foreach (ScheduleWorkload one in running)
        {
            one.CheckCounts(time);
        }
    }

    public override async Task RunAsync(CancellationToken stopping)
    {
        await using ISubscription<Tick> beats = Instance.Instances.Subscribe(s_beats);
        await foreach (Rumor<Tick> beat in beats.WithCancellation(stopping))
        {
            // Repair can bring the last messages of an ended process long after their schedule was cancelled.
            if (Instance.Instances.View.Contains(beat.Origin))
            {
                Count(beat.Value);
            }
        }
    }

    private void RequireAgreement(string violation)
    {
        if (!DoAllAgree())
        {
            Report(violation);
        }
    }

    private bool DoAllAgree()
    {
        ScheduleWorkload[] running = Shop.FindReady<ScheduleWorkload>();
        return running.All(one => one.Schedules.ToHashSet().SetEquals(running[0].Schedules));
    }

    /// <summary>Creates a schedule, or cancels one.</summary>
    private async Task ChangeAsync()
    {
        Schedule[] schedules = Schedules;
        if (schedules.Length > Referee.Random.Next(ScheduleLimit))
        {
            Schedule schedule = Referee.Choose(schedules);
            Referee.Cluster.Log($"{Node.Name} cancels the schedule {schedule.Id}");
            await Instance.Instances.CancelScheduleAsync(schedule.Id);
            return;
        }

        Tick tick = new(Referee.NextNumber(), TimeSpan.FromSeconds(2) + (Referee.DrawPace() / 2));
        bool isGossip = Referee.Random.Next(2) == 0;
        Referee.Cluster.Log($"{Node.Name} schedules {(isGossip ? "the message" : "the call")} {tick}");
        await (isGossip
            ? Instance.Instances.ScheduleGossipAsync(tick.Interval, s_beats, tick)
            : Instance.Instances.ScheduleAsync(tick.Interval, s_run, tick));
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
            .SequenceEqual(Schedules.Select(static one => one.Interval).Order());

        // A strategy may bring a message a moment after the count has started or ended.
        if (!areAllThere || _counts.Any(count => Math.Abs(count.Value - (time / count.Key.Interval)) >= 2))
        {
            Report($"In {time}, [{string.Join(", ", Schedules.AsEnumerable())}] ran: {string.Join(", ", _counts)}");
        }

        _counts = null;
    }

    private async ValueTask<bool> RunAsync(Tick tick, CancellationToken cancellationToken)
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
