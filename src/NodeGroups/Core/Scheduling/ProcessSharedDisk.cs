using Microsoft.Win32.SafeHandles;

namespace NodeGroups.Runtime;

/// <summary>Real files, which processes of other users and machines may use, too.</summary>
internal sealed class ProcessSharedDisk : ISharedDisk
{
    public DateTimeOffset Touch(string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);

        // The file is changed in place, as a listing can miss one that is being replaced. So it must be no link.
        if (new FileInfo(path).LinkTarget is not null)
        {
            File.Delete(path);
        }

        using (SafeFileHandle file =
            File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete))
        {
            RandomAccess.Write(file, "\n"u8, fileOffset: 0);
        }

        return File.GetLastWriteTimeUtc(path);
    }

    public IEnumerable<(string Name, DateTimeOffset Written)> ListFiles(string folder, string ending) =>
        new DirectoryInfo(folder).EnumerateFiles($"*{ending}")
            .Where(static file => file.Exists)
            .Select(static file => (file.Name, (DateTimeOffset)file.LastWriteTimeUtc));

    public void Delete(string path) => File.Delete(path);
}
