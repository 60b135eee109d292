namespace NodeGroups.Testing;

/// <summary>The files of a host, in memory. They outlive its processes, each of which uses them through a
/// <see cref="DiskAccess"/>.</summary>
internal sealed class HostDisk
{
    /// <summary>Gets the lock of all files.</summary>
    public Lock Lock { get; } = new();

    /// <summary>Gets the files by their paths.</summary>
    public SortedDictionary<string, MemoryStream> Files { get; } = new(StringComparer.Ordinal);
}
