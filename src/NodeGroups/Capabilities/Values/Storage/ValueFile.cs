using NodeGroups.Runtime;

namespace NodeGroups.Storage;

/// <summary>One of the two files of a data folder. It knows how many of its bytes count, so that nothing is ever
/// written behind the remains of a failed write. Not thread-safe.</summary>
/// <param name="file">The file, which the caller disposes.</param>
/// <param name="scan">What it had at the start.</param>
/// <param name="header">The line with which it starts after it was emptied.</param>
internal sealed class ValueFile(IDiskFile file, FileScan scan, HeaderLine header)
{
    private const int ChunkBytes = 1024 * 1024;

    private bool _lacksLineFeed = scan.LacksLineFeed;

    // Also at the start: truncating flushes what a killed process may have left in the system's cache.
    private bool _needsTruncation = true;

    /// <summary>Gets the number of bytes that count.</summary>
    public long Length { get; private set; } = scan.Length;

    /// <summary>Gets whether more than a header counts.</summary>
    public bool HasContent { get; private set; } = scan.HasContent;

    /// <summary>Gets whether another program has deleted, replaced or resized the file. It is of no use then.</summary>
    public bool IsDisturbed { get; private set; }

    /// <summary>Adds lines, all or none. Even without any, the file ends with a whole line afterwards.</summary>
    public async Task AppendAsync(IReadOnlyList<StoredLine> lines)
    {
        // A write behind the end of a shortened file would give it the expected size.
        ThrowIfDisturbed(_needsTruncation ? file.Length < Length : file.Length != Length);
        await TruncateAsync().ConfigureAwait(false);
        try
        {
            Length = await WriteAsync(lines).ConfigureAwait(false);
            HasContent |= lines.Count > 0;
            _lacksLineFeed = false;
        }
        catch
        {
            // At once, since the remains may fill the disk. If this fails, too, the next write does it.
            _needsTruncation = true;
            await TruncateAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        ThrowIfDisturbed(file.FindLengthAtPath() != Length);
    }

    /// <summary>Leaves only a header. Even if this fails, the old lines no longer count.</summary>
    public Task EmptyAsync()
    {
        (Length, HasContent, _lacksLineFeed, _needsTruncation) = (0, false, false, true);
        return AppendAsync([]);
    }

    private void ThrowIfDisturbed(bool isDisturbed)
    {
        if (isDisturbed)
        {
            IsDisturbed = true;
            throw new IOException("Another program deleted, replaced or changed the files in the data folder.");
        }
    }

    private async Task TruncateAsync()
    {
        if (_needsTruncation)
        {
            await file.TruncateAsync(Length).ConfigureAwait(false);
            _needsTruncation = false;
        }
    }

    /// <returns>The new length.</returns>
    private async Task<long> WriteAsync(IReadOnlyList<StoredLine> lines)
    {
        long end = Length;
        using MemoryStream chunk = new();
        if (Length == 0)
        {
            LineWriter.Write(chunk, header);
        }
        else if (_lacksLineFeed)
        {
            chunk.WriteByte((byte)'\n');
        }

        for (int next = 0; next < lines.Count || chunk.Length > 0; chunk.SetLength(0))
        {
            while (next < lines.Count && chunk.Length < ChunkBytes)
            {
                LineWriter.Write(chunk, lines[next++]);
            }

            await file.WriteAsync(chunk.GetBuffer().AsMemory(0, (int)chunk.Length), end).ConfigureAwait(false);
            end += chunk.Length;
        }

        return end;
    }
}
