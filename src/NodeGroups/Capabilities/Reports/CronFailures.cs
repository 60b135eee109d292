using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using NodeGroups.Values;

namespace NodeGroups.Runtime;

/// <summary>Describes the cron jobs whose last run has failed, from the progress that <c>NodeGroups.Cron</c> shares. So
/// a node without that package reports them, too.</summary>
internal static partial class CronFailures
{
    private const int Limit = 50;

    /// <remarks>The progress of a job that a deployment has removed stays, but its group has no members.</remarks>
    public static string[] Describe(ValueCopy all, IReadOnlyList<Member> members)
    {
        HashSet<string> groups = [.. members.SelectMany(static one => one.Groups).Select(static group => group.Value)];
        IEnumerable<ValueEntry> jobs = all.ReadMap("cron-jobs").Where(job => groups.Contains($"cron.{job.Key.Key}"));
        return [.. jobs.Select(Describe).OfType<string>().Take(Limit)];
    }

    private static string? Describe(ValueEntry job)
    {
        if (Read(job) is not { Last: { Error: { } error } last } progress)
        {
            return null;
        }

        string cause = error == "crash" ? "because its instances kept crashing" : $"with {error}";
        string next = progress.Next is { } time ? $"Its next run is at {Format(time)}." : "It has no next run.";
        return $"The cron job {job.Key.Key} failed on {last.Instance} at {Format(last.Ended)} {cause}. "
            + (progress.Running is null ? next : "It is running again.");
    }

    private static Progress? Read(ValueEntry job)
    {
        try
        {
            return JsonSerializer.Deserialize(job.Value, ProgressJson.Default.Progress);
        }
        catch (JsonException)
        {
            // The job's owner logs a value that it cannot read, and replaces it.
            return null;
        }
    }

    private static string Format(DateTimeOffset time) =>
        time.ToString("yyyy-MM-dd HH:mm:ss zzz", CultureInfo.InvariantCulture);

    private sealed record Progress(DateTimeOffset? Next, DateTimeOffset? Running, Result? Last);

    private sealed record Result(DateTimeOffset Ended, string? Instance, string? Error);

    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
    [JsonSerializable(typeof(Progress))]
    private sealed partial class ProgressJson : JsonSerializerContext;
}
