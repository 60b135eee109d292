using System.Text.Json.Serialization;
using NodeGroups.Values;

namespace NodeGroups.Cron;

/// <summary>How far a cron job has come. It is a shared value, so that the next owner neither skips nor repeats an
/// occurrence. Data folders store it, so its JSON must stay readable.</summary>
/// <param name="Schedule">The <see cref="CronSchedule.Text"/> to which <paramref name="Next"/> belongs.</param>
/// <param name="Next">The first occurrence that no run covers; null if there is none.</param>
/// <param name="Running">The occurrence whose run has started and not ended; null if there is none.</param>
internal sealed record CronProgress(string Schedule, DateTimeOffset? Next, DateTimeOffset? Running = null)
{
    /// <summary>A larger difference between clocks is a wrong date, which must not suspend the job for good.</summary>
    private static readonly TimeSpan s_largestClockSkew = TimeSpan.FromDays(1);

    /// <summary>Gets the map in the group <c>all</c>, whose keys are the jobs' names.</summary>
    public static ValueMap<CronProgress> Map { get; } = ValueMap.Create("cron-jobs", CronJson.Default.CronProgress);

    /// <summary>Returns the progress under this instance's schedule, which starts now if it is another one.</summary>
    public CronProgress ApplySchedule(CronSchedule schedule, DateTimeOffset now)
    {
        if (Schedule == schedule.Text && !(Next > now + s_largestClockSkew && IsAfterNext(schedule, now)))
        {
            return this;
        }

        // An occurrence of both schedules must not be lost because it fell into the hand-over.
        bool isMissed = Next is { } next && next <= now && schedule.Contains(next);
        return this with { Schedule = schedule.Text, Next = isMissed ? Next : schedule.FindNext(now) };
    }

    /// <summary>Returns the progress at the start of a run that covers all occurrences up to now.</summary>
    public CronProgress StartRun(CronSchedule schedule, DateTimeOffset now)
    {
        DateTimeOffset due = schedule.FindLatest(Next!.Value, now);
        return this with { Next = schedule.FindNext(due), Running = due };
    }

    /// <summary>Returns whether this progress has come further than another under the same schedule.</summary>
    public bool IsAheadOf(CronProgress other) => Schedule == other.Schedule
        && (Next > other.Next || (Next == other.Next && Running is null && other.Running is not null));

    private bool IsAfterNext(CronSchedule schedule, DateTimeOffset now) =>
        Next > schedule.FindNext(now + s_largestClockSkew);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(CronProgress))]
internal sealed partial class CronJson : JsonSerializerContext;
