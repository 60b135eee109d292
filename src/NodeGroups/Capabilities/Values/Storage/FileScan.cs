using System.Buffers;
using NodeGroups.Runtime;

namespace NodeGroups.Storage;

/// <summary>Scans one file of a data folder, and distinguishes an interrupted last write (a torn write) from
/// corruption.</summary>
internal sealed class FileScan
{
    /// <summary>The size at which a line counts as damaged. An entry needs at most a fifth of this size.</summary>
    public const int LineBytes = 1024 * 1024;

    private static readonly SearchValues<byte> s_digits = SearchValues.Create("0123456789abcdef"u8);

    private readonly Action<StoredLine> _take;
    private long _lines;
    private bool _hasHeader;

    private FileScan(Action<StoredLine> take) => _take = take;

    /// <summary>Gets the size of the file without an incomplete last line.</summary>
    public long Length { get; private set; }

    /// <summary>Gets the size of a last line whose write was interrupted.</summary>
    public long TornBytes { get; private set; }

    /// <summary>Gets whether the first <see cref="Length"/> bytes end within a line.</summary>
    public bool LacksLineFeed { get; private set; }

    /// <summary>Gets whether the file is unreadable because a program has re-encoded or compressed it.</summary>
    public bool IsConverted { get; private set; }

    /// <summary>Gets whether the file has more than a header.</summary>
    public bool HasContent { get; private set; }

    public long DamagedLines { get; private set; }

    /// <summary>Gets the number of the first damaged line, from 1.</summary>
    public long FirstDamagedLine { get; private set; }

    /// <param name="file">The file.</param>
    /// <param name="take">Receives each line that is not damaged.</param>
    public static FileScan Run(IDiskFile file, Action<StoredLine> take)
    {
        FileScan scan = new(take);
        scan.Read(file);
        if (!scan._hasHeader && !scan.HasContent)
        {
            // The file has only white space, which the header will overwrite.
            (scan.Length, scan.LacksLineFeed) = (0, false);
        }
        else if (!scan._hasHeader && scan.DamagedLines == 0)
        {
            (scan.DamagedLines, scan.FirstDamagedLine) = (1, 1);
        }

        return scan;
    }

    /// <summary>Removes what editors and git add: a byte order mark, a carriage return, spaces.</summary>
    private static ReadOnlySpan<byte> Trim(ReadOnlySpan<byte> line) =>
        (line.StartsWith("\ufeff"u8) ? line["\ufeff"u8.Length..] : line).Trim(" \t\r"u8);

    /// <summary>Returns whether the bytes can be the start of a single line. They cannot if they contain zeros, or
    /// lines separated by carriage returns.</summary>
    private static bool IsStartOfLine(ReadOnlySpan<byte> bytes) =>
        !bytes[..Math.Min(bytes.Length, 8)].ContainsAnyExcept(s_digits)
        && " {\""u8.StartsWith(bytes[Math.Min(bytes.Length, 8)..Math.Min(bytes.Length, 11)])
        && !bytes.Contains((byte)0) && bytes.IndexOf("}\r"u8) < 0;

    /// <summary>Recognizes UTF-16 with and without a byte order mark, gzip, zip, and carriage returns in place of line
    /// feeds.</summary>
    private static bool StartsAsConverted(ReadOnlySpan<byte> line) =>
        line is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] or [> 0, 0, > 0, 0, ..] or [0, > 0, 0, > 0, ..]
            or [0x1F, 0x8B, ..] or [0x50, 0x4B, 3, 4, ..]
        || (line.IndexOf((byte)'\r') is > 0 and int end && LineParser.Parse(line[..end]) is HeaderLine);

    private void Read(IDiskFile file)
    {
        byte[] buffer = new byte[Math.Min(file.Length + 1, LineBytes)];
        int filled = 0;
        bool isTooLong = false;
        for (int read; (read = file.Read(buffer.AsSpan(filled), Length)) > 0; Length += read)
        {
            Span<byte> rest = buffer.AsSpan(0, filled + read);
            for (int end; (end = rest.IndexOf((byte)'\n')) >= 0; rest = rest[(end + 1)..])
            {
                ReadLine(rest[..end], isTooLong);
                isTooLong = false;
            }

            isTooLong |= rest.Length == buffer.Length;
            filled = isTooLong ? 0 : rest.Length;
            rest[..filled].CopyTo(buffer);
        }

        if (filled > 0 || isTooLong)
        {
            ReadUnfinished(buffer.AsSpan(0, filled), isTooLong);
        }
    }

    private void ReadLine(ReadOnlySpan<byte> bytes, bool isTooLong)
    {
        _lines++;
        if (!isTooLong && LineParser.Parse(Trim(bytes)) is { } line)
        {
            Take(line);
        }
        else if (isTooLong || !Trim(bytes).IsEmpty)
        {
            IsConverted |= _lines == 1 && StartsAsConverted(bytes);
            OnDamaged();
        }
    }

    /// <summary>Reads what follows the last line feed.</summary>
    private void ReadUnfinished(ReadOnlySpan<byte> bytes, bool isTooLong)
    {
        LacksLineFeed = true;
        if (isTooLong || !IsStartOfLine(bytes) || LineParser.Parse(Trim(bytes)) is not null)
        {
            ReadLine(bytes, isTooLong);
        }
        else if (LineParser.Parse(bytes[..^1]) is { } line)
        {
            // Only the line feed is damaged. The line is complete, and its write may have been acknowledged.
            _lines++;
            Take(line);
            OnDamaged();
        }
        else
        {
            (Length, TornBytes, LacksLineFeed) = (Length - bytes.Length, bytes.Length, false);
        }
    }

    private void Take(StoredLine line)
    {
        IsConverted = false;
        _hasHeader |= line is HeaderLine;
        HasContent |= line is not HeaderLine;
        _take(line);
    }

    private void OnDamaged()
    {
        HasContent = true;
        if (DamagedLines++ == 0)
        {
            FirstDamagedLine = _lines;
        }
    }
}
