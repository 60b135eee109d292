using System.Globalization;
using NodeGroups.Runtime;

namespace NodeGroups.Storage;

/// <summary>The data folder's subfolder <c>aside</c>. The node backs up the files of shared values there before it
/// removes damaged or outdated lines. The backups are only for manual recovery.</summary>
internal sealed class QuarantineFolder(IDisk disk, string folder, IReadOnlyList<(string Name, IDiskFile File)> files)
{
    public const int CopyLimit = 5;

    private const int ChunkBytes = 1024 * 1024;

    /// <summary>Copies the files, and then deletes the oldest copies.</summary>
    /// <returns>The pattern of the copies' paths.</returns>
    public async Task<string> CopyAsync()
    {
        // Copies are numbered, not dated, because a wrong clock could cause the newest copy to be deleted first.
        disk.CreateFolder(folder);
        (string Name, long Number)[] earlier =
            [.. disk.ListFiles(folder).Select(name => (name, NumberOf(name))).Where(static copy => copy.Item2 > 0)];
        long number = earlier.Select(static copy => copy.Number).DefaultIfEmpty().Max() + 1;
        try
        {
            foreach ((string name, IDiskFile file) in files)
            {
                await CopyAsync(file, PathOf(number, name)).ConfigureAwait(false);
            }
        }
        catch
        {
            foreach ((string name, _) in files)
            {
                disk.Delete(PathOf(number, name));
            }

            throw;
        }

        foreach ((string name, _) in earlier.Where(copy => copy.Number <= number - CopyLimit))
        {
            disk.Delete(Path.Combine(folder, name));
        }

        return PathOf(number, "*");
    }

    private string PathOf(long number, string name) => Path.Combine(folder, $"{number}-{name}");

    /// <returns>The number of a copy; 0 for any other file.</returns>
    private long NumberOf(string name) =>
        name.Split('-', 2) is [string digits, string original] && files.Any(file => file.Name == original)
        && uint.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out uint number)
            ? number
            : 0;

    private async Task CopyAsync(IDiskFile file, string path)
    {
        using IDiskFile copy = disk.Open(path);
        byte[] chunk = new byte[Math.Min(file.Length, ChunkBytes)];
        long offset = 0;
        for (int read; (read = file.Read(chunk, offset)) > 0; offset += read)
        {
            await copy.WriteAsync(chunk.AsMemory(0, read), offset).ConfigureAwait(false);
        }
    }
}
