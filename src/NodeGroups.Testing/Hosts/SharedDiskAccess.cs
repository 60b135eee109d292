using NodeGroups.Runtime;

namespace NodeGroups.Testing;

/// <summary>The files that all hosts reach, as one process sees them. Cuts do not affect them. Thread-safe.</summary>
internal sealed class SharedDiskAccess(World world, DiskAccess process) : ISharedDisk
{
    public DateTimeOffset Touch(string path) => Use(files => files[path] = world.Clock.GetUtcNow());

    public IEnumerable<(string Name, DateTimeOffset Written)> ListFiles(string folder, string ending) => Use(files => files
        .Where(file => Path.GetDirectoryName(file.Key) == folder && file.Key.EndsWith(ending, StringComparison.Ordinal))
        .Select(static file => (Path.GetFileName(file.Key), file.Value))
        .ToArray());

    public void Delete(string path) => Use(files => files.Remove(path));

    private T Use<T>(Func<SortedDictionary<string, DateTimeOffset>, T> use) => process.Use(() =>
    {
        lock (world.SharedFiles)
        {
            return use(world.SharedFiles);
        }
    });
}
