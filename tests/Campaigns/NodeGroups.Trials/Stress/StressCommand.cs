using System.CommandLine;
using System.Globalization;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The trial <c>stress</c>: provokes races and faults on real nodes, each case for a bounded
/// time.</summary>
internal static class StressCommand
{
    /// <summary>How long a case may take to end once its time is over. Beyond, it hangs, which is a failure.</summary>
    private static readonly TimeSpan EndLimit = TimeSpan.FromMinutes(1);

    private static readonly StressCase[] s_cases =
    [
        ChaosCase.Case,
        SubscribeWhileHeld.Case,
        SubscribeWhilePublished.Case,
        DisposeWhileBehind.Case,
        CallEachOtherAtOnce.Case,
        CallWhileConnectionsEnd.Case,
    ];

    private static readonly Option<string> s_case =
        Declare.Choice("--case", "Run only this case instead of all.", [.. s_cases.Select(one => one.Name)]);

    private static readonly Option<double> s_seconds =
        Declare.Positive("--seconds", "The time for each case.", 10, 86_400);

    public static Experiment Command { get; } = new(
        "stress",
        "Provokes races and faults on real nodes, each for a limited time.",
        [s_case, s_seconds],
        RunAsync)
    {
        Details = """
            The nodes run in this process. It runs one case after another and prints the results. The exit code is 1 if
            a case fails or hangs.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        double seconds = arguments.GetValue(s_seconds);
        string? name = arguments.GetValue(s_case);
        StressCase[] chosen = name is null ? s_cases : Array.FindAll(s_cases, one => one.Name == name);
        int failed = 0;
        foreach (StressCase one in chosen)
        {
            error.WriteLine($"{one.Name}: {one.Purpose}");
            string? problem = await RunAsync(one, TimeSpan.FromSeconds(seconds), output);
            if (problem is not null)
            {
                failed++;
                output.WriteLine($"FAILED  {one.Name}: {problem}");
            }
        }

        return failed == 0 ? 0 : 1;
    }

    /// <summary>Runs one case.</summary>
    /// <returns>What went wrong, or null.</returns>
    private static async Task<string?> RunAsync(StressCase one, TimeSpan time, TextWriter output)
    {
        try
        {
            string figures = await Task.Run(() => one.RunAsync(time)).WaitAsync(time + EndLimit);
            output.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"ok      {one.Name}, {time.TotalSeconds:0.#} s: {figures}"));
            return null;
        }
        catch (TimeoutException)
        {
            return $"it has not ended {EndLimit.TotalSeconds} s after its time; something hangs.";
        }
        catch (StressFailedException failure)
        {
            return failure.Message;
        }
    }
}
