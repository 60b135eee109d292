using System.Globalization;
using System.Text.Json;

namespace NodeGroups.Tool;

/// <summary>The CLI command <c>watch</c>, which polls a node and prints recent and new membership changes.</summary>
/// <param name="connect">Connects to a node. A reconnection can reach another node, for example behind a service
/// name.</param>
/// <param name="explain">Explains a failure, or returns null if the failure is unexpected.</param>
/// <param name="output">Prints the changes.</param>
/// <param name="errors">Prints lines about lost connections and restarts.</param>
/// <param name="hasReader">Returns whether the output is still read.</param>
internal sealed class WatchCommand(
    Func<CancellationToken, Task<Session>> connect,
    Func<Exception, ToolException?> explain,
    Output output,
    Output errors,
    Func<bool> hasReader)
{
    private const int ChangesAtStart = 10;

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromSeconds(1);

    private string _reporter = string.Empty;
    private string _address = string.Empty;
    private long _last;
    private DateTime _updatedAt;

    /// <summary>Runs until it is cancelled, or its output has no reader.</summary>
    /// <exception cref="ToolException">The first attempt failed, or the member refuses.</exception>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        bool isSilent = false;
        while (!cancellationToken.IsCancellationRequested && hasReader())
        {
            try
            {
                await using Session session = await connect(cancellationToken);
                while (hasReader())
                {
                    using (JsonDocument report = await session.GetReportAsync(cancellationToken))
                    {
                        Show(report.RootElement);
                    }

                    isSilent = false;
                    await Task.Delay(s_pollInterval, cancellationToken);
                }

                break;
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                break;
            }
            catch (Exception exception)
                when (_updatedAt != default && explain(exception) is { ExitCode: ToolExitCode.Unreachable } problem)
            {
                if (!isSilent)
                {
                    errors.Error($"No updates since {_updatedAt:HH:mm:ss}. {problem.Message} Retrying.");
                    isSilent = true;
                }
            }

            await Task.Delay(s_pollInterval, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return ToolExitCode.Ok;
    }

    /// <summary>Prints the changes that are new. Each node numbers its changes separately.</summary>
    private void Show(JsonElement report)
    {
        DateTime now = DateTime.Now;
        string reporter = report.GetProperty("reporter").GetString()!;
        string address = report.GetProperty("reporterAddress").GetString()!;
        if (reporter != _reporter && address == _address)
        {
            errors.Error($"{report.GetProperty("reporterName").GetString()} at {address} has restarted.");
        }

        Change[] changes = [.. report.GetProperty("changes").EnumerateArray().Reverse()
            .Select(change => new Change(change, now))];
        foreach (Change change in _updatedAt == default ? changes.TakeLast(ChangesAtStart)
            : changes.Where(change => reporter == _reporter ? change.Number > _last : change.At > _updatedAt))
        {
            if (output.IsJson)
            {
                output.Json(change.Json);
            }
            else
            {
                output.Line(change.ToString());
            }
        }

        (_reporter, _address) = (reporter, address);
        (_last, _updatedAt) = (changes.Length > 0 ? changes[^1].Number : 0, now);
    }

    private readonly struct Change(JsonElement json, DateTime now)
    {
        public JsonElement Json => json;

        public long Number => json.GetProperty("number").GetInt64();

        public DateTime At => now - TimeSpan.ParseExact(
            json.GetProperty("age").GetString()!, "c", CultureInfo.InvariantCulture);

        public override string ToString()
        {
            MemberRow member = new(json);
            string kind = json.GetProperty("kind").GetString()! switch
            {
                nameof(MemberChangeKind.Joined) => "joined",
                nameof(MemberChangeKind.Suspected) => "is not responding",
                nameof(MemberChangeKind.Returned) => "is back",
                nameof(MemberChangeKind.Failed) => "failed",
                nameof(MemberChangeKind.Left) => "left",
                var other => other,
            };
            string time = At.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);
            return $"{time}  {member.Name} at {member.Address} {kind}{member.Reason}";
        }
    }
}
