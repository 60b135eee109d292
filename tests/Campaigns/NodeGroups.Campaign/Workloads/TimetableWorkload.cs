using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Campaign;

/// <summary>Creates a scheduled message with a key for all nodes, as programs do at their start. A new instance finds the
/// schedule, and the message keeps its rhythm whoever publishes it.</summary>
internal sealed class TimetableWorkload(IServiceProvider services) : Workload(services)
{
    private static readonly Topic<int> s_reports = Topic.Create<int>("timetable");
    private static readonly ScheduleOptions s_options = new() { Key = "timetable" };
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(20);

    /// <summary>What the hand-overs of a run may add to the time of a message.</summary>
    private static readonly TimeSpan s_slack = TimeSpan.FromSeconds(2);

    private readonly TimeSpan _createdAt = services.GetRequiredService<Shop>().Now;
    private TimeSpan _openedAt;
    private TimeSpan _lastReport;

    private Schedule[] Schedules => [.. Node.All.Schedules.Where(static schedule => schedule.Name == s_reports.Name)];

    /// <summary>Gets when instances have found no schedule. Those that start together or apart each create it, and one wins.</summary>
    private List<TimeSpan> Creations => Shop.Share(static () => new List<TimeSpan>());

    public override async Task OpenAsync(CancellationToken cancellationToken)
    {
        if (Schedules.Length == 0)
        {
            Creations.Add(Now);
            if (!Ward.HadTrouble && Shop.FindReady<TimetableWorkload>().Any(one => one._openedAt < _createdAt))
            {
                Report("The node has started without the schedule of the others.");
            }
        }

        await CreateAsync();
        _openedAt = Now;
    }

    public override async Task RunAsync(CancellationToken stopping)
    {
        await using ISubscription<int> reports = Node.All.Subscribe(s_reports);
        await foreach (Rumor<int> _ in reports.WithCancellation(stopping))
        {
            _lastReport = Now;
            bool isOnTime = Creations.Exists(created => (Now - created + s_slack).Ticks % s_interval.Ticks <= 2 * s_slack.Ticks);

            // What a new instance fetches is late for that reason, and a late answer shifts the time of its receiver.
            if (!isOnTime && Now > _openedAt + s_interval && !Ward.HadTrouble)
            {
                Report($"The message of a schedule from {string.Join(" or ", Creations)} has not come at its time.");
            }
        }
    }

    public override void Check()
    {
        if (Schedules.Length > 1)
        {
            Report($"It has {Schedules.Length} schedules with one key.");
        }
    }

    public override async Task CheckAllAsync()
    {
        TimetableWorkload[] all = Shop.FindReady<TimetableWorkload>();

        // After a cut, members compare their schedules every 30 seconds.
        await Referee.Cluster.UntilAsync(() => all.All(static one => one.Schedules.Length == 1), TimeSpan.FromMinutes(1));
        TimeSpan start = Now;
        await Referee.Cluster.UntilAsync(() => all.All(one => one._lastReport > start), (2 * s_interval) + s_slack);
    }

    private async Task CreateAsync()
    {
        try
        {
            await Node.All.ScheduleGossipAsync(s_interval, s_reports, 0, s_options);
        }
        catch (CallFailedException) when (Ward.HadTrouble)
        {
            // A member that does not answer may fail the change.
        }
    }
}
