using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Lets a command remove its servers and hosts when it fails, or when the user ends it.</summary>
internal static class InterruptibleAction
{
    /// <summary>Sets an action that returns the exit code. SIGINT and SIGTERM cancel its token.</summary>
    public static void SetInterruptibleAction(this Command command, Func<ParseResult, CancellationToken, int> run) =>
        command.SetAction(arguments =>
        {
            using EarlyEnd end = new(Timeout.InfiniteTimeSpan);
            try
            {
                return run(arguments, end.Token);
            }
            catch (Exception failure) when (failure is not UsageException)
            {
                // Without a handler, the runtime would end the program before its finally blocks have run.
                Console.Error.WriteLine(
                    end.Token.IsCancellationRequested ? "The run was interrupted." : failure.ToString());
                return 1;
            }
        });
}
