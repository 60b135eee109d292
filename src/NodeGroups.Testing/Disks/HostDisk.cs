namespace NodeGroups.Testing;

/// <summary>
/// The in-memory files of a test host. They outlive its processes, which use them through a <see cref="DiskAccess"/>.
/// </summary>
internal sealed class HostDisk
{
    public Lock Lock { get; } = new();

    public SortedDictionary<string, MemoryStream> Files { get; } = new(StringComparer.Ordinal);
}
