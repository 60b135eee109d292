namespace NodeGroups.Testing;

/// <summary>A virtual run that has passed.</summary>
public sealed class TestRun
{
    internal TestRun(RunResult result)
    {
        Seed = result.Seed;
        Elapsed = result.Elapsed;
        Hash = result.Hash;
        Transcript = [.. result.Lines.SelectMany(static line => line.ListTexts())];
    }

    /// <summary>Gets the seed.</summary>
    public int Seed { get; }

    /// <summary>Gets the virtual time that the scenario took.</summary>
    public TimeSpan Elapsed { get; }

    /// <summary>Gets a hash that identifies what happened in the run. Two runs with the same hash behaved the
    /// same.</summary>
    /// <remarks>The hash covers the lines of the transcript, the lengths of the frames, and the times of both. Lines of
    /// the log categories <c>Microsoft.*</c> and <c>System.*</c> are not included. The hash can change with the version
    /// of .NET or of NodeGroups, so do not assert a fixed value.</remarks>
    public ulong Hash { get; }

    /// <summary>Gets the last 10,000 lines of the run: the scenario's steps and the hosts' logs.</summary>
    public IReadOnlyList<string> Transcript { get; }
}
