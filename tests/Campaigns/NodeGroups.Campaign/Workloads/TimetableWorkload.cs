using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Campaign;

/// <summary>Creates a scheduled message for all nodes if there is none, as programs do at their start. A new instance finds the
/// schedule, and the message keeps its rhythm whoever publishes it.</summary>
internal sealed class TimetableWorkload(IServiceProvider services) : Workload(services)
{
    private static readonly Topic<TimeSpan> s_reports = Topic.Create<TimeSpan>("timetable");
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(20);

    /// <summary>What the hand-overs of a run may add to the time of a message.</summary>
    private static readonly TimeSpan s_slack = TimeSpan.FromSeconds(2);

    private readonly TimeSpan _createdAt = services.GetRequiredService<Shop>().Now;
    private TimeSpan _openedAt;
    private TimeSpan _lastReport;

    private Schedule[] Schedules => [.. Node.All.Schedules.Where(static schedule => schedule.Name == s_reports.Name)];

    public override async Task OpenAsync(CancellationToken cancellationToken)
    {
        if (Schedules.Length == 0)
        {
            if (!Ward.HadTrouble && Shop.FindReady<TimetableWorkload>().Any(one => one._openedAt < _createdAt))
            {
                Report("The node has started without the schedule of the others.");
            }

            await CreateAsync();
        }

        _openedAt = Now;
    }

    public override async Task RunAsync(CancellationToken stopping)
    {
        await using ISubscription<TimeSpan> reports = Node.All.Subscribe(s_reports);
        await foreach (Rumor<TimeSpan> report in reports.WithCancellation(stopping))
        {
            TimeSpan delay = new((Now - report.Value + s_slack).Ticks % s_interval.Ticks);
            _lastReport = Now;

            // What a new instance fetches is late for that reason.
            if (delay > 2 * s_slack && Now > _openedAt + s_interval && !Ward.HadTrouble)
            {
                Report($"The message of a schedule from {report.Value} has come {delay - s_slack} after its time.");
            }
        }
    }

    public override async Task CheckAllAsync()
    {
        TimetableWorkload[] all = Shop.FindReady<TimetableWorkload>();
        TimeSpan start = Now;

        // After a cut, members compare their schedules every 30 seconds.
        await Referee.Cluster.UntilAsync(() => all.All(one => one.Schedules.ToHashSet().SetEquals(Schedules)), TimeSpan.FromMinutes(1));
        if (Schedules.Length > 1 || Ward.HadTrouble)
        {
            // Instances that start together or apart each create one, and a late answer shifts the time of its receiver.
            await Task.WhenAll(Schedules.Select(schedule => Node.All.CancelScheduleAsync(schedule.Id).AsTask()));
            await CreateAsync();
            start = Now;
        }

        await Referee.Cluster.UntilAsync(() => all.All(one => one._lastReport > start), s_interval + s_slack);
    }

    private async Task CreateAsync()
    {
        try
        {
            await Node.All.ScheduleGossipAsync(s_interval, s_reports, Now);
        }
        catch (CallFailedException) when (Ward.HadTrouble)
        {
            // A member that does not answer may fail the change.
        }
    }
}
