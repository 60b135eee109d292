using NodeGroups.Runtime;

namespace NodeGroups.Storage;

/// <summary>One of the two append-only files of a data folder. It tracks its valid length, so that nothing is appended
/// after the remains of a failed write. Not thread-safe.</summary>
/// <param name="file">The file, which the caller disposes.</param>
/// <param name="scan">The result of reading the file when it was opened.</param>
/// <param name="header">The first line to write to an empty file.</param>
internal sealed class ValueFile(IDiskFile file, FileScan scan, HeaderLine header)
{
    private const int ChunkBytes = 1024 * 1024;

    private bool _lacksLineFeed = scan.LacksLineFeed;

    // Initially true, because truncating flushes data that a killed process may have left in the OS cache.
    private bool _needsTruncation = true;

    /// <summary>Gets the number of valid bytes.</summary>
    public long Length { get; private set; } = scan.Length;

    /// <summary>Gets whether the valid bytes contain more than a header.</summary>
    public bool HasContent { get; private set; } = scan.HasContent;

    /// <summary>Gets whether another program has deleted, replaced or resized the file, which makes it
    /// unusable.</summary>
    public bool IsChangedExternally { get; private set; }

    /// <summary>Appends all lines or none. Afterwards the file ends with a complete line, even if the list is
    /// empty.</summary>
    public async Task AppendAsync(IReadOnlyList<StoredLine> lines)
    {
        // Check first, because writing past the end of a shortened file would restore the expected size.
        ThrowIfChangedExternally(_needsTruncation ? file.Length < Length : file.Length != Length);
        await TruncateAsync().ConfigureAwait(false);
        try
        {
            Length = await WriteAsync(lines).ConfigureAwait(false);
            HasContent |= lines.Count > 0;
            _lacksLineFeed = false;
        }
        catch
        {
            // Truncate at once, because the partial write may fill the disk. If this fails too, the next write retries.
            _needsTruncation = true;
            await TruncateAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        ThrowIfChangedExternally(file.FindLengthAtPath() != Length);
    }

    /// <summary>Truncates the file to a header. Even if this fails, the old lines no longer count as valid.</summary>
    public Task EmptyAsync()
    {
        (Length, HasContent, _lacksLineFeed, _needsTruncation) = (0, false, false, true);
        return AppendAsync([]);
    }

    private void ThrowIfChangedExternally(bool isChanged)
    {
        if (isChanged)
        {
            IsChangedExternally = true;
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
