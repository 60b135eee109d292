using System.Text.Json.Serialization;
using NodeGroups.Values;

namespace NodeGroups.Cron;

/// <summary>How far a cron job has come. It is a shared value, so that the next owner neither skips nor repeats an
/// occurrence. Data folders store it, so its JSON must stay readable. An owner of version 0.1.3024 keeps only the
/// parameters.</summary>
/// <param name="Schedule">The <see cref="CronSchedule.Text"/> with which <paramref name="Next"/> continues.</param>
/// <param name="Next">The first occurrence that no run covers; null if there is none.</param>
/// <param name="Running">The occurrence whose run has started and not ended; null if there is none.</param>
internal sealed record CronProgress(
    string Schedule,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] DateTimeOffset? Next,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] DateTimeOffset? Running = null)
{
    /// <summary>Gets the map in the group <c>all</c>, whose keys are the jobs' names.</summary>
    public static ValueMap<CronProgress> Map { get; } = ValueMap.Create("cron-jobs", CronJson.Default.CronProgress);

    /// <summary>Gets the occurrence from which each one before <see cref="Next"/> has had its own run.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>Gets the name of the instance that has last started a run.</summary>
    public string? Instance { get; init; }

    /// <summary>Gets the ID of the node that has the current run; null once that node is shutting down.</summary>
    public string? Runner { get; init; }

    /// <summary>Gets the IDs of the nodes that have vanished during the current run, separated by spaces.</summary>
    public string? Crashed { get; init; }

    /// <summary>Gets the last request that has started a run.</summary>
    public CronRequest? Request { get; init; }

    /// <summary>Gets the last run that has completed or failed.</summary>
    public CronResult? Last { get; init; }

    public static CronProgress Create(CronSchedule schedule, DateTimeOffset now)
    {
        DateTimeOffset? next = schedule.FindNext(now);
        return new CronProgress(schedule.Text, next) { Since = next };
    }

    public int CountCrashes() => Crashed?.Split(' ').Length ?? 0;

    /// <summary>Returns the progress under this instance's schedule and clock.</summary>
    public CronProgress ApplySchedule(CronSchedule schedule, DateTimeOffset now)
    {
        if (Next <= now)
        {
            // A missed occurrence gets a run, even if only the earlier schedule has it.
            return this with { Schedule = schedule.Text };
        }

        // A clock that was ahead has jumped over occurrences, which are still to come. Without Since, only a difference
        // of a day shows that.
        DateTimeOffset? next = schedule.FindNext(now);
        bool hasJumped = Since is null ? schedule.FindNext(now.AddDays(1)) < Next : next < Since;
        return Schedule != schedule.Text || hasJumped
            ? this with { Schedule = schedule.Text, Next = next, Since = next }
            : this;
    }

    /// <summary>Returns the progress at the start of a run that covers all occurrences up to now.</summary>
    public CronProgress StartRun(CronSchedule schedule, DateTimeOffset now)
    {
        DateTimeOffset due = schedule.FindLatest(Next!.Value, now);
        return this with { Next = schedule.FindNext(due), Running = due, Since = due == Next ? Since ?? due : due };
    }

    /// <summary>Returns the progress at the start of an operator's run. That repeats a failed occurrence, so that the
    /// job works on the same data.</summary>
    public CronProgress StartRequestedRun(string request, DateTimeOffset now) =>
        this with { Running = Last?.Error is null ? now : Last.Due, Request = new CronRequest(request, now) };

    /// <summary>Counts the runner as crashed if it is gone. A node that returns was only cut off or frozen.</summary>
    public CronProgress CountCrash(Func<string, bool> isMember)
    {
        string[] nodes = $"{Crashed} {Runner}".Split(' ', StringSplitOptions.RemoveEmptyEntries);
        string crashed = string.Join(' ', nodes.Where(node => !isMember(node)));
        return this with { Runner = null, Crashed = crashed.Length > 0 ? crashed : null };
    }

    /// <param name="now">The current time.</param>
    /// <param name="error">The cause of a failure; null if the run has completed.</param>
    public CronProgress EndRun(DateTimeOffset now, string? error) => this with
    {
        Running = null,
        Runner = null,
        Crashed = null,
        Last = new CronResult(Running!.Value, now, Instance ?? string.Empty, error),
    };

    /// <summary>Returns whether this progress has come further than another under the same schedule.</summary>
    public bool IsAheadOf(CronProgress other)
    {
        bool hasLaterRequest = other.Request is not null && !(other.Request.Started <= Request?.Started);
        return Schedule == other.Schedule && (Next > other.Next
            || (Next == other.Next && Running is null && other.Running is not null && !hasLaterRequest));
    }
}

/// <summary>A request of <c>nodegroups cron run</c>, which waits until its ID appears in the progress.</summary>
internal sealed record CronRequest(string Id, DateTimeOffset Started);

/// <summary>The result of a run. The cluster's status reads it too.</summary>
/// <param name="Due">The run's occurrence.</param>
/// <param name="Ended">When the run has ended.</param>
/// <param name="Instance">The name of its instance.</param>
/// <param name="Error">The type of its exception, or <see cref="Crash"/>; null if it has completed.</param>
internal sealed record CronResult(DateTimeOffset Due, DateTimeOffset Ended, string Instance, string? Error = null)
{
    public const string Crash = "crash";
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition =
        JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(CronProgress))]
[JsonSerializable(typeof(string))]
internal sealed partial class CronJson : JsonSerializerContext;
