using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;
using NodeGroups.Protocol;

namespace NodeGroups.Testing;

/// <summary>
/// Records a run of a test cluster: its latest lines, and a hash that shows whether two runs were the same. The hash
/// covers the repeatable lines, and the times and sizes of network frames. Thread-safe.
/// </summary>
/// <param name="elapsed">Returns the time since the run started.</param>
/// <param name="echo">Receives each line at once; null for nothing.</param>
internal sealed class Transcript(Func<TimeSpan> elapsed, TextWriter? echo = null)
{
    /// <summary>The number of lines that are kept, so that a long run needs no more memory than a short one.</summary>
    public const int LineLimit = 10_000;

    /// <summary>The source of the scenario's own lines.</summary>
    public const string Scenario = "test";

    private const int LastOwnLines = 20;
    private const int LastLibraryLines = 8;

    /// <summary>
    /// Whether to hash the content of frames, which only the library's own tests do. An application's frames can
    /// contain unavoidable random bytes, such as a session key.
    /// </summary>
    private static readonly bool s_hashesFrameBytes =
        AppContext.TryGetSwitch("NodeGroups.Testing.HashFrameBytes", out bool isOn) && isOn;

    private readonly Lock _lock = new();
    private readonly Queue<TranscriptLine> _lines = new();
    private long _count;
    private ulong _hash;

    public ulong Hash => Volatile.Read(ref _hash);

    public TranscriptLine[] Lines
    {
        get
        {
            lock (_lock)
            {
                return [.. _lines];
            }
        }
    }

    /// <summary>Returns a time as hours, minutes, seconds and milliseconds.</summary>
    public static string Format(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $@"{(long)time.TotalHours:00}:{time:mm\:ss\.fff}");

    /// <summary>
    /// Returns the last lines to show for a failure. The library's lines have their own limit, because nodes log so
    /// much during a fault that they would displace the application's lines.
    /// </summary>
    public static IEnumerable<TranscriptLine> ChooseLast(IReadOnlyList<TranscriptLine> lines) =>
        lines.Where(static line => !line.IsOfLibrary).TakeLast(LastOwnLines)
            .Concat(lines.Where(static line => line.IsOfLibrary).TakeLast(LastLibraryLines))
            .OrderBy(static line => line.Number);

    public void Write(
        string source,
        string text,
        bool isOfLibrary = false,
        bool isHashed = true,
        LoggedStack? stack = null,
        int eventId = 0)
    {
        string line = PrintableText.From($"{Format(elapsed())} {source}: {text.ReplaceLineEndings(" | ")}");
        lock (_lock)
        {
            if (isHashed)
            {
                Add(MemoryMarshal.AsBytes(line.AsSpan()));
            }

            if (_lines.Count == LineLimit)
            {
                _lines.Dequeue();
            }

            TranscriptLine written = new(_count++, line, _hash, isOfLibrary, stack, eventId);
            _lines.Enqueue(written);
            echo?.WriteLine(string.Join(Environment.NewLine, written.ListTexts()));
        }
    }

    /// <summary>Adds the length of frames to the hash, and the time at which they are sent.</summary>
    public void Record(ReadOnlySpan<byte> frames)
    {
        lock (_lock)
        {
            _hash = DeterministicRandom.Mix(_hash + (ulong)elapsed().Ticks) + (ulong)frames.Length;
            if (s_hashesFrameBytes)
            {
                Add(frames);
            }
        }
    }

    private void Add(ReadOnlySpan<byte> bytes)
    {
        ulong hash = _hash + (ulong)bytes.Length;
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            hash = DeterministicRandom.Mix(hash ^ BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        }

        foreach (byte rest in bytes)
        {
            hash = DeterministicRandom.Mix(hash ^ rest);
        }

        _hash = hash;
    }
}
