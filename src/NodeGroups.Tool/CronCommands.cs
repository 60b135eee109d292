using System.Diagnostics;
using System.Text;
using System.Text.Json;

namespace NodeGroups.Tool;

/// <summary>The CLI command that starts a cron job. It sets a shared value, which the job's owner answers in the job's
/// progress.</summary>
internal static class CronCommands
{
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(50);

    public static async Task<int> RunAsync(Session session, CancellationToken cancellationToken)
    {
        string job = session.Arguments[0]!;
        List<MemberRow>? members = await session.FindMembersAsync("all", cancellationToken);
        if (members?.Exists(member => member.Groups.Split(' ').Contains($"cron.{job}")) != true)
        {
            throw ToolException.Usage(
                $"No member has a cron job named '{job}'. Run 'nodegroups values list cron-jobs' to list the jobs.");
        }

        ThrowIfRunning(job, await ReadProgressAsync(session, job, cancellationToken));
        string id = Guid.NewGuid().ToString("N");
        Progress started;
        try
        {
            await WriteRequestAsync(session, job, Encoding.UTF8.GetBytes($"\"{id}\""), cancellationToken);
            started = await WaitForStartAsync(session, job, id, cancellationToken);
        }
        finally
        {
            // A request that stayed could start a run long after this command has failed.
            await ((Task)WriteRequestAsync(session, job, value: null, CancellationToken.None))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (session.Output.IsJson)
        {
            session.Output.Json(json => json.WriteString("instance", started.Instance));
        }
        else
        {
            session.Output.Line($"Started on {started.Instance}.");
        }

        return ToolExitCode.Ok;
    }

    private static async Task<Progress> WaitForStartAsync(
        Session session, string job, string id, CancellationToken cancellationToken)
    {
        for (Stopwatch time = Stopwatch.StartNew(); time.Elapsed < session.Arguments.Timeout;)
        {
            Progress progress = await ReadProgressAsync(session, job, cancellationToken);
            if (progress.Request == id)
            {
                return progress;
            }

            ThrowIfRunning(job, progress);
            await Task.Delay(s_pollInterval, cancellationToken);
        }

        throw new ToolException(
            ToolExitCode.Failed,
            $"The cron job {job} did not start. It is moving to another instance, waits for its MinimumMembers, or "
            + "runs on an instance with version 0.1.3024. Try again.");
    }

    private static void ThrowIfRunning(string job, Progress progress)
    {
        if (progress.Running is { } due)
        {
            throw new ToolException(
                ToolExitCode.Failed, $"The cron job {job} is already running for {due}. Try again when it has ended.");
        }
    }

    private static async Task<Progress> ReadProgressAsync(
        Session session, string job, CancellationToken cancellationToken)
    {
        JsonElement page = await session.CallValuesAsync(
            "nodegroups.values.read",
            json =>
            {
                json.WriteString("map", "cron-jobs");
                json.WriteString("key", job);
                json.WriteNull("after");
            },
            session.Arguments.Timeout,
            cancellationToken);
        JsonElement value = JsonElement.Parse(
            page.GetProperty("entries").EnumerateArray().Select(static entry => new ValueRow(entry).ToJson())
                .FirstOrDefault() ?? "{}");
        return new Progress(Find(value, "running"), Find(value, "instance"), Find(value, "request", "id"));

        static string? Find(JsonElement json, params string[] path) =>
            path.All(name => json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out json))
            && json.ValueKind == JsonValueKind.String
                ? json.GetString()
                : null;
    }

    private static Task<JsonElement> WriteRequestAsync(
        Session session, string job, byte[]? value, CancellationToken cancellationToken) =>
        ValueCommands.EditAsync(session, "cron-requests", job, value, cancellationToken);

    private sealed record Progress(string? Running, string? Instance, string? Request);
}
