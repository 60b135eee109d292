using System.Collections.Concurrent;
using System.Globalization;
using NodeGroups.Harness;
using NUnit.Framework.Interfaces;

[assembly: NodeGroups.Tests.TimeLimit]

namespace NodeGroups.Tests;

/// <summary>Ends the run, and names the test, when one test takes longer than five minutes: one that hangs would
/// otherwise hold up the run for ever. <c>NODEGROUPS_TEST_MINUTES</c> allows longer campaigns.</summary>
/// <remarks>A run that ends in this way, or with a failed test, first kills the processes that it has left.</remarks>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class TimeLimitAttribute : Attribute, ITestAction
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(double.Parse(
        Environment.GetEnvironmentVariable("NODEGROUPS_TEST_MINUTES") ?? "5", CultureInfo.InvariantCulture));

    private readonly ConcurrentDictionary<string, Timer> _running = new();
    private readonly Lock _ending = new();

    /// <summary>Gets the targets: each test, and the assembly as the only suite.</summary>
    public ActionTargets Targets => ActionTargets.Test | ActionTargets.Suite;

    public void BeforeTest(ITest test)
    {
        if (test.IsSuite)
        {
            OwnedProcess.MarkAllChildren();
            return;
        }

        _running[test.Id] = new Timer(_ => EndRun(test), null, s_limit, Timeout.InfiniteTimeSpan);
    }

    public void AfterTest(ITest test)
    {
        lock (_ending)
        {
            if (_running.TryRemove(test.Id, out Timer? timer))
            {
                timer.Dispose();
            }
        }

        // A process that is left although all tests have passed is a fault, which must stay visible.
        if (test.IsSuite && TestContext.CurrentContext.Result.FailCount > 0)
        {
            OwnedProcess.KillAll();
        }
    }

    private void EndRun(ITest test)
    {
        string message = $"{test.FullName} has not ended after {s_limit.TotalMinutes} minutes.";

        // The end of its child can release the test, which must not pass then.
        lock (_ending)
        {
            try
            {
                OwnedProcess.RefuseLaunches();
                OwnedProcess.KillAll();
            }
            catch (Exception problem)
            {
                message += $" Its children could not be killed: {problem.Message}";
            }

            Environment.FailFast(message);
        }
    }
}
