using NodeGroups.Tests;

namespace NodeGroups.SignalR.Tests.Twins;

/// <summary>Runs sequences step by step with a backplane and with SignalR alone, and compares what follows.</summary>
internal static class TwinComparison
{
    /// <summary>Only ends a step that hangs, so that the failure names its seed.</summary>
    private static readonly TimeSpan s_stepLimit = TimeSpan.FromMinutes(2);

    /// <returns>The first step in which the two disagree, with the calls before it; null if there is none.</returns>
    public static async Task<string?> FindDisagreementAsync(
        Deployment twin, Difference[] differences, IEnumerable<int> seeds)
    {
        await using Deployment control = new();
        await control.StartAsync();
        await twin.StartAsync();
        foreach (int seed in seeds)
        {
            if (await CompareAsync(control, twin, differences, seed) is { } disagreement)
            {
                return $"{disagreement}{TwinRuns.HowToRepeat(seed)}";
            }
        }

        return null;
    }

    private static async Task<string?> CompareAsync(
        Deployment control, Deployment twin, Difference[] differences, int seed)
    {
        await using SequenceRun controlRun = new(control, twin.KeepsOrder);
        await using SequenceRun twinRun = new(twin, twin.KeepsOrder);
        List<Call> earlier = [];
        foreach (Call[] step in CallGenerator.Generate(seed))
        {
            Call[] calls = [.. step.Where(call => twin.IsComparable(call, twinRun)).OrderBy(call => call.Caller)];
            Call[] equivalents =
                [.. calls.Select(call => differences.Aggregate(call, (soFar, apply) => apply(soFar, twinRun)))];
            List<string> expected = await controlRun.RunStepAsync(equivalents);
            List<string> actual = await RunWithLimitAsync(twinRun, calls);
            if (!actual.SequenceEqual(expected))
            {
                return Section("Earlier calls", earlier) + Section("Calls", calls)
                    + Section("Expected from SignalR alone", expected) + Section("With the backplane", actual);
            }

            earlier.AddRange(calls);
        }

        return null;
    }

    private static async Task<List<string>> RunWithLimitAsync(SequenceRun run, Call[] calls)
    {
        try
        {
            return await run.RunStepAsync(calls).WaitAsync(s_stepLimit);
        }
        catch (TimeoutException)
        {
            return ["does not end"];
        }
    }

    private static string Section(string title, IEnumerable<object> lines) =>
        $"{title}:\n{string.Concat(lines.Select(static line => $"  {line}\n"))}";
}
