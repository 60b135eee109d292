namespace NodeGroups.Testing;

/// <summary>
/// The result of one run of a test scenario. A child process passes it to the test's process through a file.
/// </summary>
/// <param name="Seed">The seed.</param>
/// <param name="Elapsed">How long the run took, by the cluster's clock.</param>
/// <param name="Hash">The <see cref="Transcript.Hash"/> at the end.</param>
/// <param name="Lines">The last lines of the transcript.</param>
/// <param name="Failure">The cause of the failure, with its stack; null if the run has passed.</param>
internal sealed record RunResult(int Seed, TimeSpan Elapsed, ulong Hash, TranscriptLine[] Lines, string? Failure)
{
    /// <summary>The number of lines that <see cref="Shorten"/> keeps.</summary>
    private const int ShortLines = 100;

    public static RunResult Of(int seed, TimeSpan elapsed, Transcript transcript, string? failure) =>
        new(seed, elapsed, transcript.Hash, transcript.Lines, failure);

    /// <exception cref="EndOfStreamException">The result is not complete.</exception>
    public static RunResult Read(BinaryReader reader)
    {
        (int seed, TimeSpan elapsed, ulong hash) = (reader.ReadInt32(), new(reader.ReadInt64()), reader.ReadUInt64());
        TranscriptLine[] lines = new TranscriptLine[reader.ReadInt32()];
        for (int i = 0; i < lines.Length; i++)
        {
            lines[i] = new(reader.ReadInt64(), reader.ReadString(), reader.ReadUInt64(), reader.ReadBoolean())
            {
                Stack = reader.ReadBoolean() ? new LoggedStack(reader.ReadString(), reader.ReadString()) : null,
            };
        }

        return new RunResult(seed, elapsed, hash, lines, reader.ReadBoolean() ? reader.ReadString() : null);
    }

    public RunResult Shorten() => this with { Lines = [.. Lines.TakeLast(ShortLines)] };

    public void Write(BinaryWriter writer)
    {
        writer.Write(Seed);
        writer.Write(Elapsed.Ticks);
        writer.Write(Hash);
        writer.Write(Lines.Length);
        foreach (TranscriptLine line in Lines)
        {
            writer.Write(line.Number);
            writer.Write(line.Text);
            writer.Write(line.Hash);
            writer.Write(line.IsOfLibrary);
            writer.Write(line.Stack is not null);
            if (line.Stack is not null)
            {
                writer.Write(line.Stack.Host);
                writer.Write(line.Stack.Frames);
            }
        }

        writer.Write(Failure is not null);
        if (Failure is not null)
        {
            writer.Write(Failure);
        }

        writer.Flush();
    }
}
