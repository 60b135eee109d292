using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace NodeGroups.Runtime;

/// <summary>Describes the cron jobs whose last run has failed, from the progress that <c>NodeGroups.Cron</c> shares. So
/// a node without that package reports them, too.</summary>
internal static partial class CronFailures
{
    /// <summary>The map of the group of all nodes that has each job's progress.</summary>
    public const string Map = "cron-jobs";

    private const int Limit = 50;

    /// <remarks>The progress of a job that a deployment has removed stays, but its group has no members.</remarks>
    public static string[] Describe(IEnumerable<(string Name, byte[] Progress)> jobs, IReadOnlyList<Member> members)
    {
        HashSet<string> groups = [.. members.SelectMany(static one => one.Groups).Select(static group => group.Value)];
        jobs = jobs.Where(job => groups.Contains($"cron.{job.Name}"));
        return [.. jobs.Select(Describe).OfType<string>().Take(Limit)];
    }

    private static string? Describe((string Name, byte[] Progress) job)
    {
        if (Read(job.Progress) is not { Last: { Error: { } error } last } progress)
        {
            return null;
        }

        string cause = error == "crash" ? "because its instances kept crashing" : $"with {error}";
        string next = progress.Next is { } time ? $"Its next run is at {Format(time)}." : "It has no next run.";
        return $"The cron job {job.Name} failed on {last.Instance} at {Format(last.Ended)} {cause}. "
            + (progress.Running is null ? next : "It is running again.");
    }

    private static Progress? Read(byte[] progress)
    {
        try
        {
            return JsonSerializer.Deserialize(progress, ProgressJson.Default.Progress);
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
