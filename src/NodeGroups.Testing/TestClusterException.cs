namespace NodeGroups.Testing;

/// <summary>The exception that is thrown when a run of a test cluster fails. The message contains the seed, the time,
/// the cause with its stack trace, the last lines of the transcript, and the command that replays the run.</summary>
public sealed class TestClusterException : Exception
{
    internal TestClusterException(RunResult result, string? replayCommand, Exception? inner = null)
        : base(FailureText.Describe(result, replayCommand, isRealTime: replayCommand is null), inner)
    {
        Seed = result.Seed;
        Elapsed = result.Elapsed;
        Cause = result.Failure!;
        ReplayCommand = replayCommand;
        Transcript = [.. result.Lines.SelectMany(static line => line.ListTexts())];
    }

    /// <summary>Gets the seed of the run.</summary>
    public int Seed { get; }

    /// <summary>Gets the time of the failure, since the run started.</summary>
    public TimeSpan Elapsed { get; }

    /// <summary>Gets the cause with its stack trace. The cause is a string, because a virtual run executes in a
    /// separate process.</summary>
    public string Cause { get; }

    /// <summary>Gets the command that repeats the run; null in real time.</summary>
    public string? ReplayCommand { get; }

    /// <summary>Gets the last 10,000 lines of the run: the scenario's steps and the hosts' logs.</summary>
    public IReadOnlyList<string> Transcript { get; }
}
