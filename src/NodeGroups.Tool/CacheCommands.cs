using System.Globalization;
using System.Text.Json;

namespace NodeGroups.Tool;

/// <summary>The CLI commands that show and clear the distributed cache.</summary>
internal static class CacheCommands
{
    /// <summary>The time for all removals, which the queried node reports in one reply.</summary>
    private static readonly TimeSpan s_clearTimeout = TimeSpan.FromMinutes(2);

    public static async Task<int> RunAsync(Session session, CancellationToken cancellationToken)
    {
        Arguments arguments = session.Arguments;
        bool clears = arguments.Command == "cache clear";
        JsonElement reply = await session.CallNodeAsync(
            clears ? "nodegroups.cache.clear" : "nodegroups.cache.survey",
            WriteRequest,
            clears ? arguments.Timeout + s_clearTimeout : arguments.Timeout,
            cancellationToken);
        JsonElement[] instances = [.. reply.GetProperty("instances").EnumerateArray()];
        if (instances.Length == 0)
        {
            throw ToolException.Usage(
                $"No member has a distributed cache named '{arguments.CacheName}'. Specify the cache's name with "
                + "--name.");
        }

        if (clears)
        {
            PrintRemoved(session, reply.GetProperty("removed").GetInt64());
        }
        else
        {
            PrintSizes(session.Output, [.. instances.Where(static one => one.GetProperty("size").ValueKind == JsonValueKind.Object)]);
        }

        string problems = string.Join(' ', instances
            .Where(static one => one.GetProperty("problem").ValueKind == JsonValueKind.String)
            .Select(static one => $"{one.GetProperty("name")} at {one.GetProperty("address")} {one.GetProperty("problem")}"));
        return problems.Length == 0
            ? ToolExitCode.Ok
            : throw new ToolException(ToolExitCode.Failed, clears ? $"Some entries may remain. {problems}" : problems);

        void WriteRequest(Utf8JsonWriter json)
        {
            json.WriteString("name", arguments.CacheName);
            if (clears)
            {
                json.WriteString("prefix", arguments.Prefix ?? string.Empty);
            }
        }
    }

    private static void PrintRemoved(Session session, long removed)
    {
        if (session.Output.IsJson)
        {
            session.Output.Json(json => json.WriteNumber("removed", removed));
            return;
        }

        string entries = removed == 1 ? "1 entry" : $"{removed.ToString(CultureInfo.InvariantCulture)} entries";
        session.Output.Line(session.Arguments.Prefix switch
        {
            null => $"Removed {entries}. All sessions have ended.",
            [.., '*'] when removed == 0 => "Removed 0 entries. A prefix has no wildcards, so omit the *.",
            _ => $"Removed {entries}.",
        });
    }

    private static void PrintSizes(Output output, JsonElement[] instances)
    {
        if (!output.IsJson)
        {
            output.Table(["NAME", "ADDRESS", "ENTRIES", "BYTES", "LIMIT", "EVICTED"], [.. instances.Select(ToCells)]);
            return;
        }

        foreach (JsonElement instance in instances)
        {
            output.Json(json =>
            {
                json.WriteString("name", instance.GetProperty("name").GetString());
                json.WriteString("address", instance.GetProperty("address").GetString());
                foreach (string statistic in (string[])["entries", "bytes", "bytesLimit", "evictions"])
                {
                    json.WriteNumber(statistic, instance.GetProperty("size").GetProperty(statistic).GetInt64());
                }
            });
        }
    }

    private static string[] ToCells(JsonElement instance)
    {
        JsonElement size = instance.GetProperty("size");
        return
        [
            $"{instance.GetProperty("name")}",
            $"{instance.GetProperty("address")}",
            $"{size.GetProperty("entries")}",
            $"{size.GetProperty("bytes")}",
            $"{size.GetProperty("bytesLimit")}",
            $"{size.GetProperty("evictions")}",
        ];
    }
}
